using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Containers;

/// <summary>What a pod's spec may say to harm the node.</summary>
public sealed class HostilePodTests : IAsyncLifetime
{
    private readonly WorkerWorld _world = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _world.DisposeAsync();

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    [InlineData(20)]
    public async Task A_registry_that_never_responds_does_not_hold_up_other_namespaces(int hostile)
    {
        Task PullAsync(string ns, string image) => _world.Images.EnsureAsync(
            new Pod { Metadata = new ObjectMeta { Namespace = ns, Name = "p", Uid = ns } },
            new Container { Image = image, ImagePullPolicy = "Always" }, new(), default);
        Task[] hanging = [.. Enumerable.Range(0, 20).Select(i => PullAsync($"hostile-{i % hostile}", $"silent.example/web:{i}"))];
        var other = PullAsync("other", "web:1");
        Assert.Contains("pull docker.io/library/web:1", _world.Runtime.Calls);
        await other;
        Assert.DoesNotContain(hanging, pull => pull.IsCompleted);
    }

    [Fact]
    public async Task References_that_double_a_variable_again_and_again_are_refused()
    {
        var doubling = Enumerable.Range(1, 60).Select(i => new EnvVar { Name = $"V{i}", Value = $"$(V{i - 1})$(V{i - 1})" });
        _world.Start(Pod(Container("main") with { Env = [new EnvVar { Name = "V0", Value = "xxxxxxxx" }, .. doubling] }));
        var status = await _world.SeeAsync(s => s.ContainerStatuses?[0].State?.Waiting?.Reason == "CreateContainerConfigError");
        Assert.Contains("longer than", status.ContainerStatuses![0].State!.Waiting!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task No_container_is_created_from_an_image_with_a_huge_list_of_groups()
    {
        _world.ImageFiles.Script = "mkdir etc; truncate -s 1G etc/group";
        _world.Start(Pod(Container("main")));
        var status = await _world.SeeAsync(s => s.ContainerStatuses?[0].State?.Waiting?.Reason == "CreateContainerConfigError");
        Assert.Contains("/etc/group must be", status.ContainerStatuses![0].State!.Waiting!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Many_long_arguments_are_refused()
    {
        var pod = Pod(Container("main") with { Args = [.. Enumerable.Repeat("$(A)", 1000)] });
        var inputs = new ContainerInputs
        {
            Pod = pod,
            Container = pod.Spec!.Containers[0],
            ImageRef = "x",
            Environment = [KeyValuePair.Create("A", new string('x', 100_000))],
        };
        Assert.Throws<ContainerConfigException>(() => ContainerConfigs.Build(inputs));
    }

    [Fact]
    public async Task A_pod_that_asks_for_endless_grace_and_life_runs_and_can_be_ended()
    {
        var hook = new Lifecycle { PreStop = new LifecycleHandler { Exec = new ExecAction { Command = ["bye"] } } };
        var probe = new Probe { Exec = new ExecAction { Command = ["x"] }, PeriodSeconds = int.MaxValue, TimeoutSeconds = int.MaxValue };
        var pod = Pod(Container("main") with { Lifecycle = hook, ReadinessProbe = probe })
            .With(s => s with { TerminationGracePeriodSeconds = long.MaxValue, ActiveDeadlineSeconds = long.MaxValue });
        _world.Start(pod);
        await _world.SeeAsync(s => s.ContainerStatuses?[0].Ready == true);
        var deleted =
            pod with
            {
                Metadata = pod.Metadata! with
                {
                    DeletionTimestamp = new Time(Samples.Start),
                    DeletionGracePeriodSeconds = long.MaxValue,
                }
            };
        _world.Worker.Update(new PodTarget(deleted));
        await _world.SeeAsync((_, deletable) => deletable);
        _world.Worker.Update(new PodTarget(deleted, Removed: true));
        await _world.Ended;
    }

    [Fact]
    public async Task A_hook_that_cannot_even_be_asked_does_not_keep_its_pod_alive()
    {
        var hook = new HTTPGetAction
        {
            Host = "no host",
            Port = new IntOrString(80),
            HttpHeaders = [new HTTPHeader { Name = "Host", Value = "a\nb" }],
        };
        var pod = Pod(Container("main") with { Lifecycle = new Lifecycle { PreStop = new LifecycleHandler { HttpGet = hook } } });
        _world.Start(pod);
        await _world.SeeAsync(s => s.Phase == "Running");
        _world.Worker.Update(new PodTarget(pod, Removed: true));
        await _world.Ended;
        Assert.True(_world.HasEvent("Warning FailedPreStopHook: PreStopHook failed"));
    }

    [Fact]
    public async Task One_object_shown_thousands_of_times_does_not_fill_the_node()
    {
        var secret = new byte[1024 * 1024];
        var objects = new OneSecret(secret);
        var sources =
            Enumerable.Range(0,
                1000).Select(
                    i => new VolumeProjection
                    {
                        Secret = new SecretProjection
                        {
                            Name = "s",
                            Items = [new KeyToPath { Key = "k", Path = $"{i}" }],
                        }
                    });
        var pod = Pod().Mounting(new Volume { Name = "v", Projected = new ProjectedVolumeSource { Sources = [.. sources] } });
        var paths = new KubeletPaths(Path.Combine(Path.GetTempPath(), Guid.NewGuid().ToString()), "");
        var volumes =
            TestVolumes.Manager(paths,
                TestVolumes.Projected(paths, new ProjectedSources(objects, null!), TimeProvider.System));
        await Assert.ThrowsAsync<VolumeException>(
            () => volumes.SetUpAsync(pod, new PodFacts([], [], new Dictionary<string, Quantity>()), CancellationToken.None));
        Assert.False(Directory.Exists(paths.Memory));
        FolderRemoval.Remove(paths.Root);
    }

    [Fact]
    public async Task Fields_of_a_pod_are_written_out_only_until_they_are_too_much()
    {
        var all = new ObjectFieldSelector { FieldPath = "metadata.annotations" };
        var items = Enumerable.Range(0, 1000).Select(i => new DownwardAPIVolumeFile { Path = $"{i}", FieldRef = all });
        var last = new DownwardAPIVolumeFile { Path = "last", FieldRef = new ObjectFieldSelector { FieldPath = "none" } };
        var pod = Pod().Mounting(new Volume { Name = "v", DownwardAPI = new DownwardAPIVolumeSource { Items = [.. items, last] } });
        pod = pod with { Metadata = pod.Metadata! with { Annotations = new Dictionary<string, string> { ["a"] = new('x', 256 * 1024) } } };
        var paths = new KubeletPaths(Path.Combine(Path.GetTempPath(), Guid.NewGuid().ToString()), "");
        var volumes =
            TestVolumes.Manager(paths,
                TestVolumes.Projected(paths, new ProjectedSources(new OneSecret([]), null!), TimeProvider.System));
        var refusal =
            await Assert.ThrowsAsync<VolumeException>(
                () => volumes.SetUpAsync(pod, new PodFacts([], [], new Dictionary<string, Quantity>()), CancellationToken.None));
        Assert.Contains("the content of the pod's volumes is larger than", refusal.Message, StringComparison.Ordinal);
        FolderRemoval.Remove(paths.Root);
    }

    [Fact]
    public async Task Variables_that_are_set_again_and_again_are_refused()
    {
        var again = new EnvFromSource { SecretRef = new SecretEnvSource { Name = "s" } };
        var pod = Pod(Container("main") with { EnvFrom = [.. Enumerable.Repeat(again, 1000)] });
        var environment = new EnvironmentBuilder(new OneSecret(new byte[100_000]));
        await Assert.ThrowsAsync<ContainerConfigException>(() => environment.BuildAsync(
            pod, pod.Spec!.Containers[0], new PodFacts([], [], new Dictionary<string, Quantity>()), new Dictionary<string, string>(),
            CancellationToken.None));
    }

    private sealed class OneSecret(byte[] value) : IReferencedObjects
    {
        public Task<ConfigMap?> ConfigMapAsync(Pod pod, string name, CancellationToken cancellationToken) =>
            Task.FromResult<ConfigMap?>(null);

        public Task<Secret?> SecretAsync(Pod pod, string name, CancellationToken cancellationToken) =>
            Task.FromResult<Secret?>(new Secret { Data = new Dictionary<string, byte[]> { ["k"] = value } });
    }

    [Theory]
    [InlineData("/dev/zero")]
    [InlineData("../../etc/shadow")]
    [InlineData("")]
    public void A_seccomp_profile_must_lie_in_its_folder(string profile)
    {
        var context = new SecurityContext { SeccompProfile = new SeccompProfile { Type = "Localhost", LocalhostProfile = profile } };
        Assert.Throws<ContainerConfigException>(() => SecurityContexts.Seccomp(context, null, "/profiles"));
    }

    [Fact]
    public async Task A_pod_with_a_bad_seccomp_profile_is_told_why_it_does_not_start()
    {
        var context = new PodSecurityContext { SeccompProfile = new SeccompProfile { Type = "Localhost", LocalhostProfile = "/dev/zero" } };
        _world.Start(Pod().With(s => s with { SecurityContext = context }));
        await _world.HearAsync("Warning Failed: Error: localhostProfile \"/dev/zero\" must be a relative path");
    }

    [Theory]
    [InlineData("kernel.msgmax", "Pod was rejected: forbidden sysctl: \"kernel.msgmax\" not allowlisted")]
    [InlineData("net.ipv4.ping_group_range", null)]
    public void Only_safe_sysctls_are_admitted(string name, string? problem)
    {
        var pod = Pod().With(
            s => s with { SecurityContext = new PodSecurityContext { Sysctls = [new Sysctl { Name = name, Value = "1" }] } });
        Assert.Equal(problem, PodAdmission.Check(pod, [], new Dictionary<string, Quantity>(), null)?.Message);
    }

    [Fact]
    public async Task An_end_is_shown_however_late_the_runtime_records_it()
    {
        _world.Start(Pod(Container("main")).With(s => s with { RestartPolicy = "Never" }));
        var running = await _world.SeeAsync(s => s.Phase == "Running");
        _world.HearExit(running.ContainerStatuses![0].ContainerID!.Split("//")[1]);
        // The runtime's own record still says that it runs, for a minute of many looks.
        for (var look = 0; look < 60; look++) await _world.NextLookAsync();
        _world.Runtime.Exit("main", 0);
        await _world.SeeLaterAsync((s, _) => s.Phase == "Succeeded");
    }

    [Theory]
    [InlineData("/")]
    [InlineData("//")]
    [InlineData("/bin/..")]
    [InlineData("/\0data")]
    public void A_volume_cannot_replace_the_root_of_a_container(string path)
    {
        var inputs = new ContainerInputs { Pod = Pod(), Container = Container("main"), ImageRef = "i", Environment = [] };
        Assert.Throws<ContainerConfigException>(
            () => ContainerConfigs.Build(inputs with { Mounts = [new Cri.Mount { ContainerPath = path }] }));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(100, true)]
    [InlineData(100, true, "Internal")]
    public async Task A_container_is_killed_if_its_stop_signal_keeps_failing(int failures, bool isKilled, string code = "Unknown")
    {
        var pod = Pod(Container("main"));
        _world.Start(pod);
        await _world.SeeAsync(s => s.Phase == "Running");
        _world.Runtime.Stopping = grace =>
            grace > TimeSpan.Zero && failures-- > 0 ? Task.FromException(new RuntimeException(code, "invalid argument")) : null;
        _world.Worker.Update(new PodTarget(pod, Removed: true));
        await _world.Ended;
        Assert.Equal(isKilled, _world.Runtime.Calls.Contains("stop main 0"));
    }
}
