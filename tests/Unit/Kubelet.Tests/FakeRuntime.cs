using Google.Protobuf.WellKnownTypes;

namespace MiniKube.Kubelet.Tests;

/// <summary>A runtime in memory: containers run until they are told otherwise.</summary>
internal sealed class FakeRuntime(TimeProvider time) : IContainerCommands, IContainerRuntime, IImageService
{
    private readonly Lock _gate = new();
    private readonly List<Cri.PodSandboxStatus> _sandboxes = [];
    private readonly List<(Cri.ContainerStatus Status, string Sandbox)> _containers = [];
    private TaskCompletionSource _listed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private TaskCompletionSource? _failure;
    private int _next;

    /// <summary>What was asked of it, in order.</summary>
    public List<string> Calls { get; } = [];

    /// <summary>Why images cannot be pulled; null when they can.</summary>
    public string? PullError { get; set; }

    public RuntimeException? StatsError { get; set; }

    public IReadOnlyList<Cri.ContainerStats> Stats { get; set; } = [];

    public RuntimeException? ResizeError { get; set; }

    public RuntimeException? TeardownError { get; set; }

    public string SandboxAddress { get; set; } = "10.244.1.5";

    public int StopExitCode { get; set; } = 143;

    public string? ExecError { get; set; }

    /// <summary>Gets the grace period. Its result, unless it is null, replaces that of the call.</summary>
    public Func<TimeSpan, Task?>? Stopping { get; set; }

    /// <summary>Unless it is null, replaces the start of every container.</summary>
    public Task? Starting { get; set; }

    /// <summary>Pulls from the registry <c>silent.example</c> wait for this.</summary>
    public TaskCompletionSource<string> SilentPull { get; } = new();

    public HashSet<string> Images { get; } = ["docker.io/library/busybox:1.36"];

    public Cri.ExecSyncResponse ExecResponse { get; } = new();

    public List<string> Digests { get; } = [];

    public IReadOnlyList<Cri.RuntimeHandler> Handlers { get; set; } = [];

    public Cri.PodSandboxConfig? LastSandbox { get; private set; }

    public Cri.ContainerConfig? LastContainer { get; private set; }

    /// <summary>Completes when somebody lists the containers again.</summary>
    public Task Listed
    {
        get { lock (_gate) return _listed.Task; }
    }

    /// <summary>Makes the next list of sandboxes fail. Completes when it has.</summary>
    public Task FailOnceAsync()
    {
        lock (_gate)
        {
            _failure = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return _failure.Task;
        }
    }

    /// <summary>Ends the newest container of the name.</summary>
    public string Exit(string name, int code, string reason = "")
    {
        lock (_gate)
        {
            var status = _containers.Last(c => c.Status.Metadata.Name == name).Status;
            (status.State, status.ExitCode, status.Reason, status.FinishedAt) = (Cri.ContainerState.ContainerExited, code, reason,
                Nanoseconds());
            return status.Id;
        }
    }

    /// <summary>Ends the process of the newest sandbox. Its containers are still listed as running.</summary>
    public void KillSandbox()
    {
        lock (_gate) _sandboxes[^1].State = Cri.PodSandboxState.SandboxNotready;
    }

    public string[] CallsSoFar { get { lock (_gate) return [.. Calls]; } }

    public int Created(string name)
    {
        lock (_gate) return _containers.Count(c => c.Status.Metadata.Name == name);
    }

    /// <summary>Completes when the containers of the name have been removed, except for the given number.</summary>
    public async Task GoneAsync(string name, int kept = 0)
    {
        for (var wait = 0; wait < 30_000 && Created(name) > kept; wait++) await Task.Delay(10);
        Assert.Equal(kept, Created(name));
    }

    public bool IsEmpty
    {
        get { lock (_gate) return _sandboxes.Count + _containers.Count == 0; }
    }

    public Task<Cri.VersionResponse> VersionAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new Cri.VersionResponse { RuntimeName = "containerd" });

    public List<Cri.RuntimeCondition> Conditions { get; } = [];

    public Cri.RuntimeFeatures? Features { get; set; }

    public Task<Cri.StatusResponse> StatusAsync(CancellationToken cancellationToken) => Task.FromResult(
        new Cri.StatusResponse { RuntimeHandlers = { Handlers }, Features = Features, Status = new() { Conditions = { Conditions } } });

    public Task UpdatePodCidrAsync(string podCidr, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task<string> RunPodSandboxAsync(Cri.PodSandboxConfig config, string runtimeHandler, CancellationToken cancellationToken) =>
        Do($"sandbox {config.Metadata.Name}", () =>
        {
            var status = new Cri.PodSandboxStatus
            {
                Id = $"s-{++_next}",
                Metadata = config.Metadata,
                State = Cri.PodSandboxState.SandboxReady,
                CreatedAt = Nanoseconds(),
                Network = new Cri.PodSandboxNetworkStatus { Ip = SandboxAddress },
            };
            status.Labels.Add(config.Labels);
            status.Annotations.Add(config.Annotations);
            _sandboxes.Add(status);
            LastSandbox = config;
            return status.Id;
        });

    public Task StopPodSandboxAsync(string id, CancellationToken cancellationToken) => Do("stop-sandbox", () =>
    {
        if (TeardownError is { } error) throw error;
        foreach (var sandbox in _sandboxes.Where(s => s.Id == id)) sandbox.State = Cri.PodSandboxState.SandboxNotready;
        return true;
    });

    public Task RemovePodSandboxAsync(string id, CancellationToken cancellationToken) => Do("remove-sandbox", () =>
    {
        _containers.RemoveAll(c => c.Sandbox == id);
        return _sandboxes.RemoveAll(s => s.Id == id);
    });

    public Task<IReadOnlyList<Cri.PodSandbox>> ListPodSandboxesAsync(string? podUid, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            if (_failure is { } failure)
            {
                _failure = null;
                failure.SetResult();
                throw new RuntimeException("Unavailable", "connection refused");
            }

            return Task.FromResult<IReadOnlyList<Cri.PodSandbox>>(
                [.. _sandboxes.Where(s => podUid is null || s.Labels[RuntimeLabels.PodUid] == podUid).Reverse()
                    .Select(s => new Cri.PodSandbox
                    {
                        Id = s.Id, Metadata = s.Metadata, State = s.State, Labels = { s.Labels }, Annotations = { s.Annotations },
                    })]);
        }
    }

    public Task<Cri.PodSandboxStatus?> PodSandboxStatusAsync(string id, CancellationToken cancellationToken)
    {
        lock (_gate) return Task.FromResult(_sandboxes.FirstOrDefault(s => s.Id == id)?.Clone());
    }

    public Task<string?> NetworkNamespaceAsync(string sandboxId, CancellationToken cancellationToken) => Task.FromResult<string?>(null);

    public Task<string> CreateContainerAsync(string sandboxId, Cri.ContainerConfig config, Cri.PodSandboxConfig sandbox,
        CancellationToken cancellationToken) =>
            Do($"create {config.Metadata.Name}", () =>
            {
                if (config.Metadata.Name == "broken") throw new RuntimeException("Unknown", $"mount callback failed on /tmp/{++_next}");
                var status = new Cri.ContainerStatus
                {
                    Id = $"c-{++_next}",
                    Metadata = config.Metadata,
                    State = Cri.ContainerState.ContainerCreated,
                    CreatedAt = Nanoseconds(),
                    Image = config.Image,
                    LogPath = Path.Combine(sandbox.LogDirectory, config.LogPath),
                    Labels = { config.Labels },
                    Annotations = { config.Annotations },
                };
                _containers.Add((status, sandboxId));
                LastContainer = config;
                return status.Id;
            });

    public Task StartContainerAsync(string id, CancellationToken cancellationToken) => Starting ?? Do($"start {NameOf(id)}", () =>
    {
        var status = _containers.Single(c => c.Status.Id == id).Status;
        (status.State, status.StartedAt) = (Cri.ContainerState.ContainerRunning, Nanoseconds());
        return true;
    });

    public Task UpdateContainerResourcesAsync(string id, Cri.LinuxContainerResources resources, CancellationToken cancellationToken) =>
        Do($"resize {NameOf(id)} {resources.CpuShares} {resources.MemoryLimitInBytes}",
            () => ResizeError is null ? true : throw ResizeError);

    public Task StopContainerAsync(string id, TimeSpan grace, CancellationToken cancellationToken) =>
        Stopping?.Invoke(grace) ?? Do($"stop {NameOf(id)} {grace.TotalSeconds:0}", () =>
        {
            var status = _containers.Single(c => c.Status.Id == id).Status;
            if (status.State == Cri.ContainerState.ContainerRunning)
                (status.State, status.ExitCode, status.FinishedAt) = (Cri.ContainerState.ContainerExited, StopExitCode, Nanoseconds());
            return true;
        });

    public Task RemoveContainerAsync(string id, CancellationToken cancellationToken) =>
        Do($"remove {NameOf(id)}", () => _containers.RemoveAll(c => c.Status.Id == id));

    public Task<IReadOnlyList<Cri.Container>> ListContainersAsync(string? podUid, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            _listed.TrySetResult();
            _listed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            return Task.FromResult<IReadOnlyList<Cri.Container>>(
                [.. _containers.Where(c => podUid is null || c.Status.Labels[RuntimeLabels.PodUid] == podUid).Reverse()
                    .Select(c => new Cri.Container
                    {
                        Id = c.Status.Id,
                        PodSandboxId = c.Sandbox,
                        Metadata = c.Status.Metadata,
                        State = c.Status.State,
                        Labels = { c.Status.Labels },
                    })]);
        }
    }

    public Task<Cri.ContainerStatus?> ContainerStatusAsync(string id, CancellationToken cancellationToken)
    {
        lock (_gate) return Task.FromResult(_containers.FirstOrDefault(c => c.Status.Id == id).Status?.Clone());
    }

    public Task<Cri.ExecSyncResponse> ExecSyncAsync(string id, IEnumerable<string> command, TimeSpan timeout,
        CancellationToken cancellationToken) =>
            Do($"exec {NameOf(id)} {string.Join(' ', command)}",
                () => ExecError is { } error ? throw new RuntimeException("Unknown", error) : ExecResponse);

    public Task<Cri.ExecSyncResponse> RunAsync(Pod pod, string containerId, IReadOnlyList<string> command, TimeSpan timeout,
        CancellationToken cancellationToken) => ExecSyncAsync(containerId, command, timeout, cancellationToken);

    public Task<Uri> ExecAsync(Cri.ExecRequest request, CancellationToken cancellationToken) => throw new NotSupportedException();

    public Task<Uri> AttachAsync(Cri.AttachRequest request, CancellationToken cancellationToken) => throw new NotSupportedException();

    public async Task ReopenContainerLogAsync(string id, CancellationToken cancellationToken) =>
        await File.AppendAllTextAsync((await ContainerStatusAsync(id, cancellationToken))!.LogPath, "", cancellationToken);

    public Task<IReadOnlyList<Cri.ContainerStats>> ListContainerStatsAsync(CancellationToken cancellationToken) =>
        StatsError is null ? Task.FromResult<IReadOnlyList<Cri.ContainerStats>>(Stats) : throw StatsError;

    public string ImageFolder { get; set; } = "";

    public Task<IReadOnlyList<Cri.FilesystemUsage>> ImageFileSystemsAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<Cri.FilesystemUsage>>([new() { FsId = new() { Mountpoint = ImageFolder } }]);

    public Task<Cri.Image?> ImageStatusAsync(string image, CancellationToken cancellationToken) =>
        Task.FromResult(Images.Contains(image) ? new Cri.Image { Id = "sha256:1", RepoTags = { image }, RepoDigests = { Digests } } : null);

    public Task<string> PullImageAsync(string image, Cri.AuthConfig? auth, Cri.PodSandboxConfig? sandbox,
        CancellationToken cancellationToken) =>
            image.StartsWith("silent.example/", StringComparison.Ordinal) ? SilentPull.Task : Do($"pull {image}", () =>
            {
                if (PullError is { } error) throw new RuntimeException("NotFound", error);
                Images.Add(image);
                return image;
            });

    public Task<IReadOnlyList<Cri.Image>> ListImagesAsync(CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<Cri.Image>>([]);

    public Task RemoveImageAsync(string image, CancellationToken cancellationToken) => Task.CompletedTask;

    private Task<T> Do<T>(string call, Func<T> act)
    {
        lock (_gate)
        {
            Calls.Add(call);
            return Task.FromResult(act());
        }
    }

    private string NameOf(string id)
    {
        lock (_gate) return _containers.FirstOrDefault(c => c.Status.Id == id).Status?.Metadata.Name ?? "";
    }

    private long Nanoseconds() => Timestamp.FromDateTimeOffset(time.GetUtcNow()) is var t ? t.Seconds * 1_000_000_000 + t.Nanos + _next : 0;
}
