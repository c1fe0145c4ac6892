using System.Text.Json.Nodes;

namespace MiniKube.Cli.Mk.Drills.Report;

/// <summary>The output of <c>mk drill -o json</c>, which the console shows. Each document is one line, and times are in seconds.</summary>
public static class DrillDocuments
{
    public static string List(IEnumerable<Drill> drills) => Array(drills, drill =>
    {
        var tour = Tours.All[drill.Name];
        return new JsonObject
        {
            ["name"] = drill.Name,
            ["title"] = drill.Title,
            ["expected"] = drill.Expected.ReplaceLineEndings(" "),
            ["question"] = tour.Question,
            ["answers"] = Array(tour.Answers, a => a),
            ["correct"] = tour.Answers.ToList().IndexOf(tour.Right),
        };
    }).ToJsonString();

    public static string Step(Drill drill, TimelineEvent happened) => Document(drill.Name, "step", new JsonObject
    {
        ["at"] = happened.At.TotalSeconds,
        ["kind"] = DrillText.Label(happened.Kind),
        ["text"] = happened.Text,
        ["after"] = happened.After?.TotalSeconds,
    });

    public static string Verdict(DrillReport report) => Document(report.Name, "verdict", new JsonObject
    {
        ["passed"] = report.Passed,
        ["problems"] = Array(report.Problems, p => p),
        ["detected"] = report.Detected?.TotalSeconds,
        ["recovered"] = report.Recovered?.TotalSeconds,
        ["acknowledged"] = report.Load.Acknowledged,
        ["lost"] = report.Load.Lost,
        ["restartedPods"] = report.RestartedPods.Count,
        ["guarantees"] = Array(DrillText.Guarantees(report.Load), g => g),
        ["served"] = Array(report.Served, s => new JsonObject
        {
            ["name"] = DrillText.Name(s.Kind),
            ["total"] = s.Total,
            ["failed"] = s.Failed,
            ["errors"] = DrillText.Errors(s),
        }),
    });

    private static string Document(string drill, string name, JsonObject content) =>
        new JsonObject { ["drill"] = drill, [name] = content }.ToJsonString();

    private static JsonArray Array<T>(IEnumerable<T> items, Func<T, JsonNode?> convert) => new([.. items.Select(convert)]);
}
