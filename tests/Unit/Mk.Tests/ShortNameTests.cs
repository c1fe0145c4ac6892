using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Mk.Tests;

public sealed class ShortNameTests
{
    [Theory]
    [InlineData("vms", "b.example")]
    [InlineData("vm", "a.example")]
    [InlineData("vms.a.example", "a.example")]
    public void A_short_name_does_not_hide_the_name_of_another_resource(string word, string group)
    {
        ResourceType[] all =
        [
            new() { Group = "a.example", Version = "v1", Kind = "VM", Plural = "machines", ShortNames = ["vm", "vms"] },
            new() { Group = "b.example", Version = "v1", Kind = "VM", Plural = "vms" },
        ];
        Assert.Equal(group, all.Find(word)?.Group);
    }
}
