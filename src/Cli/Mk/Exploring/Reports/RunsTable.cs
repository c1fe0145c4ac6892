using MiniKube.Testing.Evidence;
using MiniKube.Testing.Protocol;
using static MiniKube.Cli.Mk.Exploring.Reports.UserText;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>The part of the page that shows the good and the bad run of a finding.</summary>
internal sealed class RunsTable(RunComparison runs, int number, bool isRace = false)
{
    public string InGoodRun => isRace ? "in a usual run" : "without faults";

    public string InBadRun => isRace ? "in the other run" : "with the fault";

    public string Text() => $"""
        <p>{Summary()}</p>
        <p class="quiet">A shaded write does something that the other run does not. Open a write to see its fields.</p>
        {(runs.Rows.Any(row => row.IsOfKubernetes) ? Switch : "")}
        <table class="runs"><thead><tr><th>{Capitalized(InGoodRun)}<th>{Capitalized(InBadRun)}</thead>
        {string.Concat(runs.Rows.Select(Row))}</table>
        """;

    /// <summary>One step of a single run. The writes of Kubernetes are left out.</summary>
    public static string Of(StepRecord step)
    {
        var rows = step.Writes.Where(write => write.Author != Author.Kubernetes)
            .Select((write, index) => $"<tr>{Cell("good", new(write, index, []), isParting: false)}</tr>\n");
        return $"<details class=\"step\"><summary><b>{Markup(step.Title)}</b>: {Markup(step.Summary())}</summary>"
            + $"<table class=\"runs\">{string.Concat(rows)}</table></details>\n";
    }

    private string Switch =>
        $"<input type=\"checkbox\" id=\"all-{number}\"> <label for=\"all-{number}\">Show the writes of Kubernetes too</label>";

    private string Summary() => runs.Parting switch
    {
        { Good.Unmatched.Count: > 0, Bad.Unmatched.Count: > 0 } row => $"{PartAt(row.Bad)}, which makes another change {InBadRun}.",
        { Good.Unmatched.Count: > 0 } row => $"{PartAt(row.Good)}. {Capitalized(InBadRun)}, this change is missing.",
        { Bad: { } write } => $"{PartAt(write)}. This change is made only {InBadRun}.",
        _ => "The operator and the scenario make the same changes in both runs. Look at their order, and at the refused writes.",
    };

    private static string Capitalized(string text) => char.ToUpperInvariant(text[0]) + text[1..];

    private string PartAt(ComparedWrite write) =>
        $"The runs part at <a href=\"#parting-{number}\"><code>{Markup(write.Write.Text)}</code></a>";

    private string Row(ComparedRow row)
    {
        var isParting = ReferenceEquals(row, runs.Parting);
        var attributes = isParting ? $" class=\"parting\" id=\"parting-{number}\""
            : row.IsOfKubernetes && row.Bad?.Write.IsHit != true ? " class=\"kubernetes\""
            : "";
        return $"<tr{attributes}>{Cell("good", row.Good, isParting)}{Cell("bad", row.Bad, isParting)}</tr>\n";
    }

    private static string Cell(string side, ComparedWrite? compared, bool isParting)
    {
        if (compared is not { Write: var write }) return $"<td class=\"{side} quiet\">{(isParting ? "No such write" : "")}";
        var differs = compared.Unmatched.Count > 0;
        var author = write.Author switch { Author.Operator => "operator", Author.Scenario => "scenario", _ => write.User };
        var title = $"<code>{Markup(write.Text)}</code> <small>{Markup(author)} · {write.Time.TotalSeconds:F2}&nbsp;s</small>"
            + (write.IsHit ? " <b class=\"tag fault\">fault</b>" : "")
            + (isParting && differs ? " <b class=\"tag\">the runs part here</b>" : "");
        var fields = string.Concat(write.Changes.Select(change => Field(change, compared)));
        return $"<td class=\"{side}{(differs ? " differs" : "")}{(write.IsHit ? " hit" : "")}\">"
            + (fields is "" ? title : $"<details{(isParting ? " open" : "")}><summary>{title}</summary><ul>{fields}</ul></details>")
            + (write.Refusal is { } refusal ? $"<p class=\"failed\">{Markup(refusal)}</p>" : "");
    }

    private static string Field(FieldChange change, ComparedWrite write) =>
        $"<li{(write.Unmatched.Any(effect => effect.Path == change.Path) ? " class=\"only\"" : "")}>{Markup(change.Path)}: "
        + (change.Before is { } before ? $"<del>{Markup(before)}</del> → " : "")
        + (change.After is { } after ? Markup(after) : "<i>removed</i>") + "</li>";
}
