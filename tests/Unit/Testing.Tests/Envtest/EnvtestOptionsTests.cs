using MiniKube.Testing.Host.Envtest;

namespace MiniKube.Testing.Tests.Envtest;

public sealed class EnvtestOptionsTests
{
    [Fact]
    public void The_defaults_are_those_of_the_original()
    {
        var plain = EnvtestOptions.Bind(["--bind-address=127.0.0.2"], _ => "").Options!;
        string[] flags = ["--enable-admission-plugins=NodeRestriction", "--authorization-mode=Node,RBAC"];
        var asked = EnvtestOptions.Bind(flags, _ => null).Options!;

        Assert.Equal(asked.Server.Advertised, plain.Server.Advertised);
        Assert.Equal((null, false), (plain.Nodes, plain.Server.Protections));
        Assert.Equal(["AlwaysAllow", "NodeRestriction"], [.. plain.Server.Authorization.Modes, .. plain.Server.Admission.Disabled]);
        Assert.Equal(["Node", "RBAC"], [.. asked.Server.Authorization.Modes, .. asked.Server.Admission.Disabled]);
    }

    [Theory]
    [InlineData("-1")]
    [InlineData("true")]
    public void The_variable_must_be_a_count(string value) => Assert.Contains("--nodes",
        EnvtestOptions.Bind([], name => name == "MK_ENVTEST_NODES" ? value : null).Text, StringComparison.Ordinal);
}
