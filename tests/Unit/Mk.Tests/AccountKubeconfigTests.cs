using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands.Machines;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Mk.Tests;

public sealed class AccountKubeconfigTests
{
    [Theory]
    [InlineData("robot", null, "default")]
    [InlineData("robot", "shop", "shop")]
    [InlineData("shop/robot", null, "shop")]
    [InlineData("shop:robot", "shop", "shop")]
    [InlineData("system:serviceaccount:shop:robot", null, "shop")]
    public void An_account_is_named_with_or_without_its_namespace(string account, string? selected, string expected) =>
        Assert.Equal((expected, "robot"), AccountKubeconfig.Parse(account, selected));

    [Theory]
    [InlineData("", null)]
    [InlineData("/robot", null)]
    [InlineData("a/b/c", null)]
    [InlineData("shop/robot", "other")]
    public void Other_names_are_refused(string account, string? selected) =>
        Assert.Throws<CommandException>(() => AccountKubeconfig.Parse(account, selected));

    [Fact]
    public void The_token_replaces_the_administrator_in_every_context()
    {
        const string Admin = """
            users: [{name: admin, user: {client-key-data: admin-key}}]
            contexts: [{name: mk, context: {cluster: mk, user: admin}}, {name: mk-m1, context: {cluster: mk-m1, user: admin}}]
            """;

        var text = AccountKubeconfig.WithToken(Admin, "shop", "robot", "abc");

        var config = YamlDocuments.Parse(text)[0];
        Assert.DoesNotContain("admin", text, StringComparison.Ordinal);
        Assert.Equal("abc", (string?)config["users"]![0]!["user"]!["token"]);
        Assert.Equal("shop", (string?)config["contexts"]![1]!["context"]!["namespace"]);
    }
}
