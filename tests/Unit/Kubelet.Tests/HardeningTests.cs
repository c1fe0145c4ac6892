using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Registration;
using MiniKube.Node.Kubelet.Server;
using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests;

/// <summary>What the settings for hardening do, and the report of a machine that is out of memory.</summary>
public sealed class HardeningTests
{
    private readonly TestTime _time = new();

    [Theory]
    [InlineData("net.core.somaxconn", false, null)]
    [InlineData("net/core/somaxconn", false, null)]
    [InlineData("kernel.msgmax", false, null)]
    [InlineData("net.core.rmem_max", false, "\"net.core.rmem_max\" not allowlisted")]
    [InlineData("net.core.somaxconn", true, "\"net.core.somaxconn\" not allowed with host net enabled")]
    [InlineData("fs.mqueue.msg_max", true, "\"fs.mqueue.msg_max\" not allowed with host ipc enabled")]
    public void Allowed_unsafe_sysctls_are_admitted_in_the_namespaces_of_the_pod(string name, bool isOnHost, string? problem)
    {
        var allowed = ResourceSettingsTests.Of("--allowed-unsafe-sysctls=net.core.somaxconn,kernel.msg*,fs/mqueue/*").Hardening;
        var context = new PodSecurityContext { Sysctls = [new() { Name = name, Value = "1" }] };
        var pod = Pod().With(s => s with { SecurityContext = context, HostNetwork = isOnHost, HostIPC = isOnHost });
        Assert.Equal(problem is null ? null : "Pod was rejected: forbidden sysctl: " + problem,
            PodAdmission.Check(pod, [], new Dictionary<string, Quantity>(), null, unsafeSysctls: allowed.UnsafeSysctls)?.Message);
    }

    [Theory]
    [InlineData(null, true, "RuntimeDefault")]
    [InlineData(null, false, "Unconfined")]
    [InlineData("Unconfined", true, "Unconfined")]
    public void The_default_seccomp_profile_is_for_pods_that_name_none(string? named, bool isDefault, string profile)
    {
        var pod = Pod().With(s => s with { SecurityContext = new() { SeccompProfile = named is null ? null : new() { Type = named } } });
        var context = SecurityContexts.Build(pod, pod.Spec!.Containers[0], new ImageUser(0, ""), "/p", seccompDefault: isDefault);
        Assert.Equal(profile, context.Seccomp.ProfileType.ToString());
    }

    [Fact]
    public async Task Events_beyond_the_burst_wait()
    {
        await using var world = new WorkerWorld();
        var events = new PacedEvents(world, perSecond: 1, burst: 2, _time);
        for (var n = 1; n <= 4; n++) events.Event(Pod(), "Normal", "Test", $"{n}");
        Assert.Equal((true, false), (world.HasEvent("Normal Test: 2"), world.HasEvent("Normal Test: 3")));
        _time.Advance(1);
        await world.HearAsync("Normal Test: 3");
        Assert.False(world.HasEvent("Normal Test: 4"));
    }

    [Fact]
    public async Task A_stream_is_closed_when_it_has_been_idle_for_the_timeout()
    {
        var (http, connection) = (new DefaultHttpContext(), new Connection());
        http.Features.Set<IHttpUpgradeFeature>(connection);
        http.Features.Set<IHttpRequestLifetimeFeature>(connection);

        await new IdleStreams(TimeSpan.FromMinutes(5), _time).ServeAsync(http, async served =>
        {
            var stream = await served.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
            _time.Advance(299);
            await stream.WriteAsync("output"u8.ToArray());
            _time.Advance(299);
            Assert.False(connection.IsAborted);
            await stream.WriteAsync(new byte[] { 0x8a, 0 });
            _time.Advance(1);
        });

        Assert.True(connection.IsAborted);
    }

    [Theory]
    [InlineData(null, "other, pid: 3")]
    [InlineData("/node-1/kubepods", "own, pid: 4")]
    public async Task A_new_kill_by_the_whole_machine_is_reported_by_the_node_of_its_victim(string? cgroup, string victim)
    {
        static string Kill(string cause, string node, string task, int pid) => "6,77,1234,-;oom-kill:constraint=CONSTRAINT_NONE,"
            + $"nodemask=(null),cpuset=/,mems_allowed=0,{cause},task_memcg=/{node}/kubepods/pod1,task={task},pid={pid},uid=0\n";

        var (file, messages) = (Path.GetTempFileName(), Channel.CreateUnbounded<string>());
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        try
        {
            await File.WriteAllTextAsync(file, Kill("global_oom", "node-1", "old", 1));
            var watcher = new OomWatcher(cgroup, text => messages.Writer.TryWrite(text), _time, NullLogger.Instance) { KernelLog = file };
            var watching = watcher.RunAsync(stop.Token);
            await File.AppendAllTextAsync(file, Kill("oom_memcg=/node-1", "node-1", "limited", 2)
                + Kill("global_oom", "node-10", "other", 3) + Kill("global_oom", "node-1", "own", 4));
            _time.Advance(5);

            Assert.Equal($"System OOM encountered, victim process: {victim}", await messages.Reader.ReadAsync(stop.Token));
            await stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => watching);
        }
        finally
        {
            File.Delete(file);
        }
    }

    private sealed class Connection : IHttpUpgradeFeature, IHttpRequestLifetimeFeature
    {
        public bool IsAborted { get; private set; }

        public bool IsUpgradableRequest => true;

        public CancellationToken RequestAborted { get; set; }

        public Task<Stream> UpgradeAsync() => Task.FromResult(Stream.Null);

        public void Abort() => IsAborted = true;
    }
}
