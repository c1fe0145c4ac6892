namespace MiniKube.Node.Kubelet.Model;

/// <summary>The state of a container in the runtime.</summary>
public enum ContainerPhase
{
    Unknown,
    Created,
    Running,
    Exited,
}

/// <summary>One sandbox of a pod as the runtime reports it.</summary>
public sealed record SandboxRecord
{
    public required string Id { get; init; }

    public uint Attempt { get; init; }

    public bool Ready { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    public bool HostNetwork { get; init; }

    /// <summary>The runtime handler that runs it; empty for the default.</summary>
    public string Handler { get; init; } = "";

    /// <summary>The pod's addresses; empty for a pod on the node's network, or when the sandbox is not ready.</summary>
    public IReadOnlyList<string> Addresses { get; init; } = [];
}

/// <summary>One container of a pod as the runtime reports it, dead ones included.</summary>
public sealed record ContainerRecord
{
    /// <summary>The <see cref="Reason"/> if the kernel has killed it for lack of memory.</summary>
    public const string OomKilled = "OOMKilled";

    public required string Id { get; init; }

    /// <summary>The name of its runtime, which precedes the ID in a pod's status.</summary>
    public string RuntimeName { get; init; } = "containerd";

    public required string Name { get; init; }

    public string SandboxId { get; init; } = "";

    public ContainerPhase Phase { get; init; }

    public int RestartCount { get; init; }

    /// <summary>The hash of the spec it was made from; 0 when unknown.</summary>
    public ulong Hash { get; init; }

    public DateTimeOffset CreatedAt { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? FinishedAt { get; init; }

    public int ExitCode { get; init; }

    public string Reason { get; init; } = "";

    public string Message { get; init; } = "";

    public string Image { get; init; } = "";

    public string ImageId { get; init; } = "";

    public string LogPath { get; init; } = "";

    public IReadOnlyDictionary<string, string> Annotations { get; init; } = new Dictionary<string, string>();

    /// <summary>The requests and limits that the runtime has been given for it; null when unknown.</summary>
    public ResourceRequirements? Resources { get; init; }

    /// <summary>Whom its first process was started as; null when unknown.</summary>
    public Cri.LinuxContainerUser? User { get; init; }

    /// <summary>The kubelet has killed it in order to start it again, so its exit code does not decide that.</summary>
    public bool IsReplaced { get; init; }

    /// <summary>Whether only the pod's status lists this container. Its ID may be forged, so do not pass it to the runtime.</summary>
    public bool IsLost { get; init; }

    public bool IsRunning => Phase == ContainerPhase.Running;

    public bool Succeeded => Phase == ContainerPhase.Exited && ExitCode == 0;
}

/// <summary>Everything the runtime knows about one pod. Sandboxes, and containers of the same name, are listed newest first.</summary>
public sealed record PodRuntimeState
{
    public static PodRuntimeState Empty { get; } = new();

    public IReadOnlyList<SandboxRecord> Sandboxes { get; init; } = [];

    public IReadOnlyList<ContainerRecord> Containers { get; init; } = [];

    public SandboxRecord? Sandbox => Sandboxes.Count > 0 ? Sandboxes[0] : null;

    /// <summary>The newest container of that name, in whatever sandbox.</summary>
    public ContainerRecord? Latest(string name) => Containers.FirstOrDefault(c => c.Name == name);

    /// <summary>The one before the newest of that name.</summary>
    public ContainerRecord? Previous(string name) => Containers.Where(c => c.Name == name).Skip(1).FirstOrDefault();

    /// <summary>The newest container of that name in the newest sandbox.</summary>
    public ContainerRecord? Current(string name) => Containers.FirstOrDefault(c => c.Name == name && c.SandboxId == Sandbox?.Id);

    public bool AnyRunning => Containers.Any(c => c.IsRunning) || Sandboxes.Any(s => s.Ready);
}
