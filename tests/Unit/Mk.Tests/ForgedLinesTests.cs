using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Mk.Tests;

/// <summary>Text from a node or an object must not add lines that look like those of <c>mk</c>.</summary>
public sealed class ForgedLinesTests
{
    private const string Text = "real\nforged";
    private const string Escaped = @"real\nforged";

    [Fact]
    public void A_cell_stays_in_its_row() => Assert.Equal($"A\n{Escaped}\n", TextTable.Format(["A"], [[Text]]));

    [Fact]
    public void Each_part_of_a_finding_is_one_line()
    {
        var finding = new Finding(Text, Text, Text) { Severity = Severity.Warning };
        var result = new CheckResult(new Check("", "", _ => []), WasPossible: true, [finding]);
        Assert.Equal($"! {Escaped}\n    {Escaped}\n    fix: {Escaped}\n\n", Diagnosis.Text([result], listsAll: true));
    }

    [Fact]
    public async Task An_entry_of_the_timeline_is_one_line()
    {
        await using var client = KubeClient.FromConfig(new ClientConfig { Server = new Uri("http://127.0.0.1:9") });
        var screen = new WatchScreen(new WatchedObjects(client, TimeProvider.System), "./");
        var view = new ClusterView(default, [], [], [], [new Change(DateTimeOffset.UnixEpoch, ChangeKind.End, "", Text)]);
        Assert.Contains($"  {Escaped}\n", screen.Next(view), StringComparison.Ordinal);
    }
}
