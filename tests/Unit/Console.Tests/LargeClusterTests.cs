using System.Text.Json;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Console.Tests;

public sealed class LargeClusterTests
{
    private static readonly TimelineEntry Entry = new(DateTimeOffset.UnixEpoch, "event", "kubelet-node-1", "[a] Pod web: is late", "");

    [Fact]
    public void Twenty_nodes_are_listed_with_their_pods()
    {
        var view = Inventory(20, podsOnEach: 2).View();
        Assert.Equal((20, 40, null), (view.Nodes.Count, view.Pods.Count, view.Summary));
    }

    [Fact]
    public void Each_node_has_its_count_and_its_pods_that_are_not_well_however_many_there_are()
    {
        var inventory = Inventory(20, podsOnEach: 100);
        inventory.Change(PodOf(9, 99), PodOf(9, 99) with { Ready = false });

        var view = inventory.View();
        Assert.Equal(2000, view.PodCount);
        Assert.All(view.Nodes, node => Assert.Equal((100, 7), (node.PodCount, view.Pods.Count(pod => pod.Node == node.Name))));
        Assert.Contains(view.Pods, pod => pod.Name == "web-9-99");
    }

    [Theory]
    [InlineData("pods", "", 0, 180, 50)]
    [InlineData("pods", "node:node-1", 0, 6, 6)]
    [InlineData("pods", "node:", 0, 0, 0)]
    [InlineData("pods", "DEFAULT/web-2- running", -1, 6, 6)]
    [InlineData("pods", "", int.MaxValue, 180, 30)]
    [InlineData("nodes", "node-3", 0, 2, 2)]
    public void Lists_are_searched_and_come_in_pages(string kind, string search, int offset, int count, int items)
    {
        var page = ObjectLists.Find(Inventory(30, podsOnEach: 6), [], kind, search, offset)!;
        Assert.Equal((count, items), (page.Count, page.Items.Count));
    }

    [Fact]
    public void The_counts_follow_each_change()
    {
        var inventory = Inventory(30, podsOnEach: 2);
        inventory.Change(NodeOf(10), NodeOf(10) with { Ready = "Unknown" });
        inventory.Change(NodeOf(9), NodeOf(9) with { Dead = true });
        inventory.Change(NodeOf(8), NodeOf(8) with { Dead = true });
        inventory.Change(NodeOf(8) with { Dead = true }, NodeOf(8) with { Unschedulable = true });
        inventory.Change(NodeOf(7), null);
        inventory.Change(null, new NodeView("real", "True", false, "10.0.0.1"));
        inventory.Change(PodOf(10, 0), PodOf(10, 0) with { Ready = false });
        inventory.Change(PodOf(1, 0), PodOf(1, 0, phase: "whatever"));
        inventory.Change(PodOf(2, 0), null);
        inventory.Change(null, PodOf(0, 0, phase: "Pending") with { Node = "" });

        var view = inventory.View();
        Assert.Equal("real", Assert.Single(view.Nodes).Name);
        Assert.Equal(new() { ["Ready"] = 27, ["NotReady"] = 1, ["dead"] = 1, ["cordoned"] = 1 }, view.Summary!.Nodes);
        Assert.Equal(new() { ["Running"] = 58, ["Unknown"] = 1, ["Pending"] = 1 }, view.Summary.Pods);
        Assert.Equal((1, 1), (view.Summary.NotReadyPods, view.Summary.UnscheduledPods));
        Assert.Equal(["node-9", "node-10"], view.Summary.Attention.Cards.Select(card => card.Node.Name));
    }

    [Fact]
    public void Pages_get_little_even_if_all_nodes_are_dead()
    {
        var inventory = Inventory(1000, podsOnEach: 10);
        for (var n = 1; n <= 1000; n++) inventory.Change(NodeOf(n), NodeOf(n) with { Dead = true });
        Assert.Equal(1000, inventory.View().Summary!.Attention.Count);
        Assert.InRange(JsonSerializer.Serialize(inventory.View(), ConsoleJson.Default.ObjectsView).Length, 1, 15_000);
    }

    [Theory]
    [InlineData("node-1", 1, 1, 30)]
    [InlineData("e-100", 1, 1, 30)]
    [InlineData("-1", 12, 12, 7)]
    [InlineData("node", 100, 12, 7)]
    [InlineData("other", 0, 0, 0)]
    public void A_search_shows_all_pods_of_one_node_or_some_of_several(string text, int count, int cards, int pods)
    {
        var found = Inventory(100, podsOnEach: 30).Find(text);
        Assert.Equal((count, cards), (found.Count, found.Cards.Count));
        Assert.All(found.Cards, card => Assert.Equal((pods, 30), (card.Pods.Count, card.PodCount)));
    }

    [Fact]
    public void Many_Events_of_one_reason_become_one_entry_and_do_not_hide_others()
    {
        var time = new FakeTimeProvider();
        var digest = new EventDigest(time);
        for (var n = 0; n < 1000; n++) digest.Add("Late", Entry);
        digest.Add("Other", Entry with { Text = "other" });
        Assert.Equal([Entry.Text, Entry.Text, "other"], digest.Take().Select(e => e.Text));

        time.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal($"998 more Events (`mk get events -A` lists them), such as: {Entry.Text}",
            Assert.Single(digest.Take()).Text);
        Assert.False(digest.IsCounting);
    }

    [Fact]
    public void Events_with_many_reasons_are_combined_too()
    {
        var digest = new EventDigest(new FakeTimeProvider());
        for (var n = 0; n < 1000; n++) digest.Add($"Reason{n}", Entry);
        Assert.Equal(12, digest.Take().Count);
    }

    private static NodeView NodeOf(int n) => new($"node-{n}", "True", false, "") { Simulated = true };

    private static PodView PodOf(int node, int n, string phase = "Running") => PodView.Of(new Pod
    {
        Metadata = new() { Namespace = "default", Name = $"web-{node}-{n}" },
        Spec = new() { NodeName = $"node-{node}" },
        Status = new() { Phase = phase, Conditions = [new() { Type = "Ready", Status = "True" }] },
    });

    private static ObjectInventory Inventory(int nodes, int podsOnEach)
    {
        var inventory = new ObjectInventory();
        for (var node = 1; node <= nodes; node++)
        {
            inventory.Change(null, NodeOf(node));
            for (var n = 0; n < podsOnEach; n++) inventory.Change(null, PodOf(node, n));
        }

        return inventory;
    }
}
