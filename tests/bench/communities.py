"""The names of a simulated city's communities. In some, a few names are far more frequent than Smith is in English.

English names have the frequencies of the US census. The others approximate commonly cited shares, such as 38% for
Nguyen. Where only a ranking is given, the frequencies follow Zipf's law. The lists lack the rare names, so they
overstate how often neighbours' names are equal.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from itertools import accumulate
from random import Random

from faker.providers.person.en_US import Provider as Census

from tests.support.oracle.spelling import Name


class Names:
    def __init__(self, weights: Mapping[str, float]) -> None:
        self._names = list(weights)
        self._cumulative_weights = list(accumulate(weights.values()))

    def draw(self, rng: Random) -> str:
        return rng.choices(self._names, cum_weights=self._cumulative_weights)[0]


def rank(names: str, **percentages: float) -> Names:
    """Return the names that have the given percentages, and the ranked `names`, which share the rest."""
    weights = {name: 1 / position for position, name in enumerate(names.split(), start=10)}
    scale = (100 - sum(percentages.values())) / sum(weights.values())
    return Names(percentages | {name: scale * weight for name, weight in weights.items()})


@dataclass(frozen=True)
class Community:
    """People who draw their names from the same stock.

    Attributes:
        middle_names: The one of women and the one of men. Half of the people use theirs.
        middle_as_family_share: How many households use it as their family name, as Sikhs do Kaur and Singh.
    """

    title: str
    women: Names
    men: Names
    families: Names
    middle_names: tuple[str, str] = ("", "")
    middle_as_family_share: float = 0

    def make_household(self, rng: Random) -> Iterator[Name]:
        """Yield one to five people with different given names. Most of them share a family name."""
        (size,) = rng.choices(range(1, 6), (28, 35, 15, 13, 9))
        middle_names: dict[str, str] = {}
        while len(middle_names) < size:
            given_names, middle = rng.choice(list(zip((self.women, self.men), self.middle_names, strict=True)))
            middle_names[given_names.draw(rng)] = middle

        shared_family = self.families.draw(rng)
        has_middle_as_family = rng.random() < self.middle_as_family_share
        for given, middle in middle_names.items():
            family = shared_family if rng.random() < 0.8 else self.families.draw(rng)
            if has_middle_as_family:
                yield Name(given, middle)
            elif middle and rng.random() < 0.5:
                yield Name(f"{given} {middle}", family)
            else:
                yield Name(given, family)


def make_communities() -> list[Community]:
    punjabi = rank(
        "Harpreet Gurpreet Manpreet Amandeep Sandeep Mandeep Jaspreet Kuldeep Navdeep Rajinder Sukhwinder Balwinder"
        " Paramjit Harjit Gurdeep Jaswinder Surinder Amarjit Baljit Hardeep Manjit Ravinder Davinder Kulwinder Ranjit"
        " Gurmeet Jagdeep Simran Inderjit Narinder Daljit Satnam Charanjit Bhupinder Ramandeep Kiran Parminder Jasbir"
        " Lakhwinder Mohinder Navjot Prabhjot Sarabjit Tejinder Avtar Gagandeep Karamjit Nirmal Rupinder Varinder"
    )
    chinese = rank(
        "Wei Jing Li Yan Min Jie Ying Hui Jun Lei Yong Fang Hong Ping Ming Tao Qiang Xin Na Chao Xiuying Xiaoming"
        " Jianhua Xiaoyan Guiying Jianguo Mei Ling Bin Hao Yu Lan Dan Feng Gang Qing Rong Yun Zhiqiang Haiyan Wen Bo"
    )
    return [
        Community(
            "English", Names(Census.first_names_female), Names(Census.first_names_male), Names(Census.last_names)
        ),
        Community(
            "Hispanic",
            women=rank(
                "Ana Rosa Carmen Guadalupe Juana Martha Patricia Leticia Gloria Teresa Margarita Veronica Claudia"
                " Silvia Adriana Yolanda Alicia Gabriela Sandra Laura Isabel Elena Lucia Sofia Daniela Norma Blanca",
                Maria=12,
            ),
            men=rank(
                "Juan Luis Carlos Jesus Jorge Miguel Francisco Manuel Antonio Pedro Roberto Ricardo Mario Javier Raul"
                " Fernando Rafael Alejandro Eduardo Hector Oscar Sergio Ramon Victor Daniel Armando Ruben Arturo",
                Jose=10,
            ),
            families=rank(
                "Garcia Rodriguez Martinez Hernandez Lopez Gonzalez Perez Sanchez Ramirez Torres Flores Rivera Gomez"
                " Diaz Cruz Reyes Morales Gutierrez Ortiz Ramos Chavez Ruiz Alvarez Castillo Jimenez Mendoza Vasquez"
                " Moreno Herrera Medina Aguilar Castro Vargas Guzman Fernandez Mendez Munoz Salazar Garza Soto"
            ),
        ),
        Community(
            "Chinese",
            women=chinese,
            men=chinese,
            families=rank(
                "Yang Huang Zhao Wu Zhou Xu Sun Ma Zhu Hu Guo He Lin Gao Luo Zheng Liang Xie Song Tang Han Feng Deng"
                " Cao Peng Zeng Xiao Tian Dong Pan Yuan Cai Jiang Yu Du Ye Cheng Su Lu Ding",
                Wang=7,
                Li=7,
                Zhang=7,
                Liu=5,
                Chen=5,
            ),
        ),
        Community(
            "Vietnamese",
            women=rank(
                "Linh Huong Trang Thao Lan Mai Hoa Thuy Ngoc Hanh Phuong Anh Hong Thu Nga Yen Hien Dung Kim Loan Nhung"
                " Oanh Quynh Tuyet Vy Xuan Chi Diep Giang My Nhi Tram Uyen Bich"
            ),
            men=rank(
                "Minh Hung Tuan Thanh Dung Long Nam Son Hai Duc Huy Quang Khanh Phong Trung Binh Cuong Hieu Vinh Tam"
                " Bao Dat Khoa Loc Nghia Phuc Tai Thang Tien Toan Tri Viet Kiet Lam"
            ),
            families=rank(
                "Hoang Huynh Phan Vu Vo Dang Bui Do Ho Ngo Duong Ly Truong Dinh Luong Mai Trinh Dao",
                Nguyen=38,
                Tran=11,
                Le=9.5,
                Pham=7,
            ),
            middle_names=("Thi", "Van"),
        ),
        Community(
            "Punjabi",
            women=punjabi,
            men=punjabi,
            families=rank(
                "Gill Sandhu Sidhu Dhillon Grewal Brar Dhaliwal Mann Bains Randhawa Chahal Johal Cheema Atwal Virk"
                " Sangha Bajwa Deol Sekhon Saini Toor Aujla Kang Basra"
            ),
            middle_names=("Kaur", "Singh"),
            middle_as_family_share=0.5,
        ),
    ]
