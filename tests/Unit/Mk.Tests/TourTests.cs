using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Drills;
using MiniKube.Cli.Mk.Drills.Report;

namespace MiniKube.Mk.Tests;

public sealed class TourTests
{
    [Fact]
    public void Every_drill_has_a_tour_and_every_tour_a_drill() =>
        Assert.Equal(DrillCatalogue.All.Select(d => d.Name).Order(StringComparer.Ordinal), Tours.All.Keys.Order(StringComparer.Ordinal));

    [Fact]
    public void The_list_says_which_answer_is_right_and_its_place_varies()
    {
        var listed = JsonNode.Parse(DrillDocuments.List(DrillCatalogue.All))!.AsArray();
        Assert.All(listed, d => Assert.Equal(Tours.All[(string)d!["name"]!].Right, (string?)d["answers"]![(int)d["correct"]!]));
        Assert.Equal([0, 1, 2], listed.Select(d => (int)d!["correct"]!).Distinct().Order());
    }
}
