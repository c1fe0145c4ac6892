using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Node.Simulator.Storage;
using MiniKube.Simulator.Tests.Pods;

namespace MiniKube.Simulator.Tests.Storage;

public sealed class SourceChecksTests
{
    private const string Spec = "'spec': {'resources': {'requests': {'storage': '1Ki'}}}";

    /// <summary>A source and its volume, separated by a bar.</summary>
    private const string Source = "{'metadata': {'namespace': 'n', 'name': 'db'}, 'status': {'phase': 'Bound'}, " + Spec + "}|"
        + "{'metadata': {'name': 'v', 'annotations': {'pv.kubernetes.io/provisioned-by': 'simulator.mk.dev/empty'}}, "
        + "'spec': {'volumeMode': 'Filesystem', 'claimRef': {'name': 'db', 'namespace': 'n'}}}";

    private readonly PersistentVolumeClaim _claim = PodRun.Parse<PersistentVolumeClaim>("{'metadata': {'namespace': 'n'}, " + Spec + "}");

    [Theory]
    [InlineData("1Ki", "1Ki", null)]
    [InlineData("1Ki", "1", null)]
    [InlineData("1Ki", "2Ki", "requested 1024 but source is 2048")]
    [InlineData("Bound", "Pending", "must have a status of Bound.  Got Pending")]
    [InlineData("'db'}", "'db', 'deletionTimestamp': '2030-01-01T00:00:00Z'}", "db is currently being deleted")]
    [InlineData("'db',", "'other',", "claim in dataSource not bound or invalid")]
    [InlineData("simulator.mk.dev", "example.com", "volume v was not provisioned by simulator.mk.dev/empty")]
    [InlineData("Filesystem", "Block", "Source is Block, but new PVC requested Filesystem")]
    public void The_source_of_a_clone_is_checked(string text, string replacement, string? expected)
    {
        var parts = Source.Replace(text, replacement, StringComparison.Ordinal).Split('|');
        var (source, volume) = (PodRun.Parse<PersistentVolumeClaim>(parts[0]), PodRun.Parse<PersistentVolume>(parts[1]));
        Check(expected, SourceChecks.OfClaim(_claim, "db", source, volume));
    }

    [Theory]
    [InlineData("{'status': {'readyToUse': true}}", null)]
    [InlineData("{'status': {'readyToUse': true, 'restoreSize': '1Ki'}}", null)]
    [InlineData("{'status': {'readyToUse': true, 'restoreSize': 2048}}", "size 1024 is less than the size 2048")]
    [InlineData("{'status': {'readyToUse': false}}", "snapshot s is not Ready")]
    [InlineData("{'status': 3}", "snapshot s is not Ready")]
    [InlineData("{'metadata': {'deletionTimestamp': 'now'}, 'status': {'readyToUse': true}}", "currently being deleted")]
    [InlineData("null", "\"s\" not found")]
    public void A_snapshot_is_checked(string snapshot, string? expected) =>
        Check(expected, SourceChecks.OfSnapshot(_claim, "s", JsonNode.Parse(snapshot.Replace('\'', '"'))));

    private static void Check(string? expected, string? error)
    {
        if (expected is null) Assert.Null(error);
        else Assert.Contains(expected, error, StringComparison.Ordinal);
    }
}
