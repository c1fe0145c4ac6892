using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Cluster.Manifests;

namespace MiniKube.Mk.Tests;

public sealed class ShortNameTests
{
    [Theory]
    [InlineData("vms", "b.example")]
    [InlineData("guest", "b.example")]
    [InlineData("vm", "a.example")]
    [InlineData("vms.a.example", "a.example")]
    public void A_short_name_ranks_between_names_and_kinds(string word, string group)
    {
        ResourceType[] all =
        [
            new() { Group = "a.example", Version = "v1", Kind = "Guest", Plural = "machines", Singular = "vm", ShortNames = ["vm", "vms"] },
            new() { Group = "b.example", Version = "v1", Kind = "VM", Plural = "vms", ShortNames = ["guest"] },
        ];
        Assert.Equal(group, all.Find(word)?.Group);
    }
}
