using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Release;

/// <summary>Holds MiniKube to the facts of its release of Kubernetes. With those of a new release, the failures are the work list.
/// </summary>
public sealed class ReleaseFactsTests
{
    private static readonly string[] Facts = File.ReadAllLines(ReadReleaseCommand.FactsFile);

    private static readonly string[] Accepted =
        [.. File.ReadLines(Path.Combine(TwinFiles.Folder, "Release/accepted.txt")).Where(line => line is ['+' or '-', ..])];

    private static readonly IReadOnlyList<ResourceType> Served = new ResourceMap(ResourceTable.All).Types;

    [Fact]
    public void The_facts_are_those_of_our_version() => Assert.Equal($"version {KubernetesVersion.Release}", Facts[0]);

    /// <summary>The library references no other project, so it cannot use the constant.</summary>
    [Fact]
    public void The_probes_of_the_library_name_our_version() => Assert.Contains($"\"kube-probe/{KubernetesVersion.Release}\"",
        File.ReadAllText(Path.Combine(TwinFiles.Folder, "../../src/Testing/Library/Local/Readiness.cs")), StringComparison.Ordinal);

    [Fact]
    public void The_resources_are_those_of_Kubernetes()
    {
        var discovery = new DiscoveryDocuments(Served);
        var lists = Served.DistinctBy(type => type.Root).Select(type => discovery.ResourceList(type.Group, type.Version)!);

        AssertSame("resource", lists.SelectMany(ApiFacts.Resources));
    }

    [Fact]
    public async Task The_fields_and_their_merge_rules_are_those_of_Kubernetes()
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { Request = { Method = "GET", Path = "/openapi/v2" }, Response = { Body = body } };
        await new OpenApiEndpoints(Served, KubernetesVersion.Git).HandleAsync(http);

        AssertSame("field", ApiFacts.Fields(JsonNode.Parse(body.ToArray())!));
    }

    [Fact]
    public void The_roles_are_those_of_Kubernetes()
    {
        var roles = UserRoles.All.Concat(ComponentRoles.All).Concat(ControllerRoles.All);

        AssertSame("role", roles.SelectMany(role =>
            ApiFacts.Grants(role.Name, role.Rules.Select(rule => JsonNode.Parse(ApiJson.Serialize(rule))!))));
    }

    [Fact]
    public void The_flags_that_mk_knows_of_are_those_of_kubectl() => AssertSame("kubectl",
        KubectlFacts.OfList(File.ReadLines(Path.Combine(TwinFiles.Folder, "../../src/Cli/Mk/Commands/Handover/kubectl.txt"))));

    [Fact]
    public void Every_gate_that_is_on_by_default_has_a_mark() => AssertNone("Mark these gates in gates.txt:",
        GateTable.All.Values.Where(gate => gate is { Current.IsOn: true, Mark: GateMark.None }).Select(gate => gate.Name));

    [Fact]
    public void A_gate_names_a_gap_if_and_only_if_its_feature_is_lacking() => AssertNone("The mark and the gap disagree:",
        GateTable.All.Values.Where(gate => gate.IsLacking != gate.Gap.Length > 0).Select(gate => gate.Name));

    [Fact]
    public void The_manual_lists_the_gaps()
    {
        const string Header = "| Gates | What is missing |\n|---|---|\n";
        var file = Path.Combine(TwinFiles.Folder, "../../docs/reference/envtest.md");
        var rows = GateTable.All.Values.Where(gate => gate.IsLacking).GroupBy(gate => gate.Gap, StringComparer.Ordinal)
            .Select(gates => $"| {string.Join(", ", gates.Select(gate => $"`{gate.Name}`"))} | {gates.Key} |\n");
        var page = File.ReadAllText(file).Split(Header)[0] + Header + string.Concat(rows);
        if (Environment.GetEnvironmentVariable("MK_WRITE_GATES") is { Length: > 0 })
        {
            File.WriteAllText(file, page);
        }

        Assert.Equal(page, File.ReadAllText(file));
    }

    /// <param name="kind">The first word of the facts to compare.</param>
    private static void AssertSame(string kind, IEnumerable<string> ours)
    {
        var actual = ours.ToHashSet(StringComparer.Ordinal);
        var expected = Facts.Where(fact => fact.StartsWith(kind, StringComparison.Ordinal)).ToHashSet(StringComparer.Ordinal);
        var lacking = expected.Except(actual, StringComparer.Ordinal).Select(fact => $"- {fact}");
        var extra = actual.Except(expected, StringComparer.Ordinal).Select(fact => $"+ {fact}");
        var differences = lacking.Concat(extra).OrderBy(line => line[2..], StringComparer.Ordinal).ToList();
        var accepted = Array.FindAll(Accepted, line => line[2..].StartsWith(kind, StringComparison.Ordinal));

        AssertNone("Only Kubernetes has the facts with -, and only MiniKube those with +:",
            differences.Where(line => !accepted.Any(start => line.StartsWith(start, StringComparison.Ordinal))));
        AssertNone("Delete these lines from accepted.txt:",
            accepted.Where(start => !differences.Exists(line => line.StartsWith(start, StringComparison.Ordinal))));
    }

    private static void AssertNone(string heading, IEnumerable<string> lines)
    {
        var list = string.Join('\n', lines);
        Assert.True(list.Length == 0, $"{heading}\n{list}");
    }
}
