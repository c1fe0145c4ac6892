using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Containers;

public sealed class EnvironmentLimitTests
{
    [Theory]
    [InlineData(4, 1, 5_000_000, true)]
    [InlineData(250, 1, 200_000, false)]
    [InlineData(1, 40_000, 50, true)]
    [InlineData(1, 100_000, 0, false)]
    public async Task The_limit_counts_variables_and_containers(int containers, int variables, int length, bool fits)
    {
        var variable = new EnvVar { Name = "a", Value = new string('x', length) };
        var container = Container("main") with { Env = [.. Enumerable.Repeat(variable, variables)] };
        var pod = Pod().With(s => s with { Containers = [.. Enumerable.Repeat(container, containers)] });

        var error = await Record.ExceptionAsync(
            () => new EnvironmentBuilder(null!).BuildAsync(pod, container, null!, new Dictionary<string, string>(), default));

        Assert.Equal(fits ? null : typeof(ContainerConfigException), error?.GetType());
    }

    [Fact]
    public void Ephemeral_containers_do_not_lower_the_limit_of_the_others()
    {
        var pod = Pod(Container("main"))
            .With(s => s with { EphemeralContainers = [.. Enumerable.Range(0, 9).Select(i => new EphemeralContainer { Name = $"e{i}" })] });
        Assert.Equal(EnvironmentBuilder.MaxSize, EnvironmentBuilder.SizeLimit(pod, Container("main")));
        Assert.True(EnvironmentBuilder.SizeLimit(pod, Container("e1")) < EnvironmentBuilder.MaxSize);
    }

    [Fact]
    public void The_variables_of_Services_are_not_created_beyond_the_limit()
    {
        var service = new Service
        {
            Metadata = new() { Namespace = "shop", Name = "db" },
            Spec = new() { ClusterIP = "10.96.0.9", Ports = [.. Enumerable.Range(1, 10).Select(port => new ServicePort { Port = port })] },
        };
        Assert.Throws<ContainerConfigException>(() => ServiceEnvironment.Build([service], "shop", enableLinks: true, limit: 1000));
    }
}
