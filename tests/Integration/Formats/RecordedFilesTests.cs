using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Integration.Tests.Formats;

/// <summary>The files of a state folder that are read without a running cluster.</summary>
public sealed class RecordedFilesTests
{
    public static TheoryData<string> Recordings => RecordedCluster.Named(_ => true);

    /// <summary>The first two formats have no traces.</summary>
    public static TheoryData<string> WithTraces =>
        RecordedCluster.Named(name => RecordedCluster.IsLocal(name) && name is not ("format-1.tar.gz" or "format-2.tar.gz"));

    public static TheoryData<string> WithHardware => Since(5, "-machine");

    public static TheoryData<string> WithCopies => Since(5, "-simulated");

    [Theory]
    [MemberData(nameof(Recordings))]
    public async Task Settings_and_authorities_are_kept(string recording)
    {
        await using var cluster = new RecordedCluster();
        await cluster.UnpackAsync(recording);
        var paths = cluster.Paths;
        var (settings, keys) = (JsonNode.Parse(await File.ReadAllTextAsync(paths.SpecFile)), Keys());
        using var authority = X509CertificateLoader.LoadCertificateFromFile(paths.PkiFile("ca.crt"));

        var spec = ClusterSpec.Load(paths)!;
        paths.CreateFolders();
        new ClusterPki(paths, new FakeTimeProvider(authority.NotBefore.ToUniversalTime().AddDays(2))).Ensure(spec.Plan.Certificates);

        Assert.Empty(StoredFormatTests.Missing(settings, JsonSerializer.SerializeToNode(spec, JsonSerializerOptions.Web), "cluster.json"));
        Assert.Empty(keys.Except(Keys()));

        string[] Keys() => [.. Directory.GetFiles(paths.Pki, "*ca.*", SearchOption.AllDirectories).Append(paths.PkiFile("sa.key"))
            .Select(File.ReadAllText)];
    }

    [Theory]
    [MemberData(nameof(WithTraces))]
    public async Task A_trace_shows_the_recorded_steps(string recording)
    {
        await using var cluster = new RecordedCluster();
        await cluster.UnpackAsync(recording);

        var shown = await Tool.RunAsync(cluster.Paths.Binary("mk"),
            ["trace", "deployment/web", "-n", "kept", "--all", "-o", "json", "--state", cluster.Paths.Root]);

        var steps = cluster.Trace["steps"]!.AsArray();
        Assert.Contains(steps, step => (string?)step!["process"] == "kubelet-node-1");
        Assert.Empty(StoredFormatTests.Missing(steps, JsonNode.Parse(shown.Require())!["steps"], "steps"));
    }

    /// <summary>The recording was made on the machine m1 of a lab, so this machine is other hardware.</summary>
    [Theory]
    [MemberData(nameof(WithHardware))]
    public async Task The_hardware_of_a_machine_is_recognized(string recording)
    {
        await using var cluster = new RecordedCluster();
        await cluster.UnpackAsync(recording);
        var address = ClusterSpec.Load(cluster.Paths)!.Machine!.Address;
        var record = await File.ReadAllTextAsync(Path.Combine(cluster.Paths.Conf, "hardware"));

        Assert.True(HardwareRecord.Matches(record, address, ["020000000111"], "00000000000000000000000000000001"));
        Assert.False(HardwareRecord.Matches(address, cluster.Paths));
    }

    [Theory]
    [MemberData(nameof(WithCopies))]
    public async Task A_saved_copy_is_rehearsed_with_all_its_workloads(string recording)
    {
        await using var cluster = new RecordedCluster();
        await cluster.UnpackAsync(recording);

        var run = await Tool.RunAsync(cluster.Paths.Binary("mk"),
            ["rehearse", "-f", cluster["copy.json"], "--drain", "--output-dir", cluster["again"]]);

        Assert.True(File.Exists(cluster["again/report.json"]), run.Output + run.Error);
        var recorded = await WorkloadsAsync(cluster["report.json"]);
        Assert.Contains(recorded, workload => workload.Contains("web", StringComparison.Ordinal));
        Assert.Empty(recorded.Except(await WorkloadsAsync(cluster["again/report.json"])));
    }

    private static async Task<string[]> WorkloadsAsync(string report) =>
        [.. JsonNode.Parse(await File.ReadAllTextAsync(report))!["workloads"]!.AsArray().GetValues<string>()];

    private static TheoryData<string> Since(int format, string kind) =>
        RecordedCluster.Named(name => RecordedCluster.FormatOf(name) >= format && name.Contains(kind, StringComparison.Ordinal));
}
