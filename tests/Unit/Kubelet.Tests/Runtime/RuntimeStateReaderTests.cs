using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Runtime;

public sealed class RuntimeStateReaderTests
{
    private readonly FakeRuntime _runtime = new(new TestTime());

    [Theory]
    [InlineData("""{"uid":1000,"gid":3000,"additionalGids":[3000,4000]}""", "1000 3000 3000,4000")]
    [InlineData("""{"uid":0,"gid":0}""", "0 0 ")]
    [InlineData("""{"uid":4294967294,"gid":0}""", null)] // the API server would refuse the status
    [InlineData("""{"uid":"root"}""", null)]
    [InlineData("null", null)]
    [InlineData("{", null)]
    public async Task The_user_of_a_container_is_read_once_from_its_spec(string user, string? expected)
    {
        var (info, calls) = ("""{"runtimeSpec":{"process":{"user":""" + user + "}}}", 0);
        var reader = new RuntimeStateReader(_runtime, _ => false)
        {
            ReadUser = (_, _) =>
            {
                calls++;
                return Task.FromResult(CriRuntime.UserIn(info));
            },
        };
        await StartAsync();
        await reader.ReadAsync(Pod(), default);

        var linux = (await StatusAsync(reader)).User?.Linux;

        Assert.Equal(expected, linux is null ? null : $"{linux.Uid} {linux.Gid} {string.Join(',', linux.SupplementalGroups ?? [])}");
        Assert.Equal(1, calls);
    }

    [Fact]
    public async Task An_OOM_kill_that_the_runtime_has_missed_is_in_the_status()
    {
        var counts = new OomCounts(0, 0);
        var reader = new RuntimeStateReader(_runtime, _ => false) { CountOomKills = (_, _) => counts };
        await StartAsync();
        await reader.ReadAsync(Pod(), default);
        counts = new OomCounts(2, 1);
        _runtime.Exit("main", 137, "Error");

        Assert.Equal("OOMKilled", (await StatusAsync(reader)).State!.Terminated!.Reason);
    }

    private static async Task<ContainerStatus> StatusAsync(RuntimeStateReader reader) =>
        PodStatusBuilder.Build(Inputs(Pod(), await reader.ReadAsync(Pod(), default))).ContainerStatuses![0];

    private async Task StartAsync()
    {
        var labels = new Dictionary<string, string> { [RuntimeLabels.PodUid] = Pod().Uid };
        var config = new Cri.PodSandboxConfig { Metadata = new(), Labels = { labels }, Linux = new() { SecurityContext = new() } };
        var sandbox = await _runtime.RunPodSandboxAsync(config, "", default);
        var container = new Cri.ContainerConfig { Metadata = new() { Name = "main" }, Labels = { labels } };
        await _runtime.StartContainerAsync(await _runtime.CreateContainerAsync(sandbox, container, new(), default), default);
    }
}
