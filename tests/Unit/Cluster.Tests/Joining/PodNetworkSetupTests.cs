using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Status;
using ApiNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Cluster.Tests.Joining;

/// <summary>m3 joins m1 and m2, which are in its subnet.</summary>
public sealed class PodNetworkSetupTests
{
    private static readonly KnownMachine[] Machines =
        [.. Enumerable.Range(1, 3).Select(n => new KnownMachine($"m{n}", $"192.0.2.{n}", true))];

    private readonly HashSet<string> _marked = [];
    private readonly Dictionary<string, string> _down = [];
    private int _tests;

    [Fact]
    public async Task Direct_routes_that_work_are_kept_after_one_test()
    {
        var found = await SearchAsync((_, _) => true);

        Assert.Equal(("carries packets between m1, m2, m3 by direct routes", 1), (PodNetworkSetup.Summary(found), _tests));
        Assert.Empty(_marked);
    }

    [Theory]
    [InlineData("m3")]
    [InlineData("m1 m2 m3")]
    public async Task Dropped_routes_are_moved_to_the_tunnel_and_only_the_subjects_are_marked(string subjects)
    {
        var found = await SearchAsync((route, _) => route == PodRoute.Vxlan, subjects: subjects);

        Assert.Equal("carries packets between m1, m2, m3 through VXLAN", PodNetworkSetup.Summary(found));
        Assert.Equal(subjects.Split(' '), _marked.Order(StringComparer.Ordinal));
        Assert.Empty(PodNetworkSetup.Warnings(found));
    }

    [Fact]
    public async Task One_failed_test_chooses_nothing()
    {
        await SearchAsync((_, _) => _tests > 1);

        Assert.Empty(_marked);
    }

    [Fact]
    public async Task A_proxy_that_follows_late_is_waited_for()
    {
        var found = await SearchAsync((route, _) => route == PodRoute.Vxlan, from => from == "m1" && _tests < 10 ? PodRoute.Direct : null);

        Assert.Equal("carries packets between m1, m2, m3 through VXLAN", PodNetworkSetup.Summary(found));
    }

    [Fact]
    public async Task Without_any_path_the_refusal_names_the_port_and_no_choice_is_kept()
    {
        var found = await SearchAsync((_, _) => false);

        Assert.Matches("m1 and m3, or of m2 and m3.* UDP port 8472 .* 192.0.2.1, 192.0.2.3, 192.0.2.2 ",
            PodNetworkSetup.Refusal(found.Links));
        Assert.Empty(_marked);
    }

    [Fact]
    public async Task A_choice_that_has_helped_is_kept_although_another_tunnel_is_blocked()
    {
        var found = await SearchAsync((route, from) => route == PodRoute.Vxlan && from != "m2");

        Assert.Contains("the pods of m2 and m3.", PodNetworkSetup.Refusal(found.Links), StringComparison.Ordinal);
        Assert.Equal("m3", Assert.Single(_marked));
    }

    [Fact]
    public async Task A_machine_or_a_proxy_that_is_down_is_only_a_warning()
    {
        _down["m1"] = "no response within 2s";

        var found = await SearchAsync((_, _) => true, from => from == "m2" ? PodRoute.None : null);

        Assert.Null(PodNetworkSetup.Refusal(found.Links) ?? PodNetworkSetup.Summary(found));
        Assert.Collection(PodNetworkSetup.Warnings(found),
            warning => Assert.Contains("m1 were not tried (no response within 2s)", warning, StringComparison.Ordinal),
            warning => Assert.Contains("m2 and m3, because a proxy", warning, StringComparison.Ordinal));
        Assert.Empty(_marked);
    }

    [Theory]
    [InlineData("192.0.2.0/24", NodePodNetwork.Dropped, true)]
    [InlineData("192.0.2.0/24", "", false)]
    [InlineData("198.51.100.0/24", NodePodNetwork.Dropped, false)]
    public void A_later_join_takes_over_what_a_neighbor_has_found(string subnet, string annotation, bool expected)
    {
        var node = new ApiNode
        {
            Metadata = new ObjectMeta
            {
                Name = "m2",
                Annotations = new Dictionary<string, string> { [NodePodNetwork.DirectRoutesKey] = annotation },
            },
            Status = new NodeStatus { Addresses = [new NodeAddress { Type = "InternalIP", Address = "192.0.2.2" }] },
        };

        Assert.Equal(expected, PodNetworkSetup.HasDroppingNeighbor([node], IPNetwork.Parse(subnet)));
    }

    [Theory]
    [InlineData("auto", "vxlan", true)]
    [InlineData("vxlan", "auto", true)]
    [InlineData("none", "none", true)]
    [InlineData("none", "auto", false)]
    [InlineData("vxlan", "none", false)]
    public void Only_another_CNI_plugin_rules_a_change_out(string from, string to, bool isAllowed)
    {
        var refusal = Record.Exception(() => PodNetworkSetup.RequireChangeable(from, to));

        if (isAllowed) Assert.Null(refusal);
        else Assert.Contains($"from {from} to {to}", Assert.IsType<ClusterException>(refusal).Message, StringComparison.Ordinal);
    }

    /// <param name="carries">Whether the network carries what a machine sends on a route.</param>
    /// <param name="stuck">The route that a machine has whatever the Nodes say, if any.</param>
    private Task<PodLinks> SearchAsync(Func<PodRoute, string, bool> carries, Func<string, PodRoute?>? stuck = null, string subjects = "m3")
    {
        var search = new PodPathSearch("m3", _ => Task.FromResult(Test()), Mark, TimeProvider.System)
        {
            Subjects = subjects.Split(' ').ToHashSet(),
            Pause = TimeSpan.Zero,
        };
        return search.RunAsync(default);

        Task Mark(string machine, bool drops, CancellationToken _) =>
            Task.FromResult(drops ? _marked.Add(machine) : _marked.Remove(machine));

        PodNetworkResult Test()
        {
            _tests++;
            var up = Machines.Where(m => !_down.ContainsKey(m.Name)).ToList();
            var paths = up.SelectMany(one => up.Where(other => other != one).Select(other => Path(one, other)));
            return new PodNetworkResult([.. paths], _down);
        }

        PodPath Path(KnownMachine one, KnownMachine other)
        {
            var route = stuck?.Invoke(one.Name) ?? (_marked.Overlaps([one.Name, other.Name]) ? PodRoute.Vxlan : PodRoute.Direct);
            var arrives = route != PodRoute.None && carries(route, one.Name);
            return new PodPath(one, other, route, 1450, arrives, arrives);
        }
    }
}
