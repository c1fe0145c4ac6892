using MiniKube.Machinery.Api.Meta;

namespace MiniKube.Testing.Host.Rehearsing.Judging;

/// <summary>Why a workload is harmed, and what would help.</summary>
/// <param name="Name">Faults that show weaknesses of one name in a workload make one finding. Files of accepted findings have it.</param>
/// <param name="Cause">Findings with one cause make one entry of the report, with this title.</param>
/// <param name="Advice">Whole sentences. If they name a change, the same rehearsal must pass with it.</param>
internal sealed record Weakness(string Name, string Cause, string Reason, string Advice)
{
    public const string NoBudget = "no budget", OneReplica = "one replica";
    public const string Together = "replicas together", TerminatingPod = "terminating pod";
    public const string LostData = "Local volumes that are removed with their nodes";

    /// <summary>Whether it holds whatever becomes of new pods, so that no gap of the copy puts it in doubt.</summary>
    public bool IsCertain { get; init; }

    /// <summary>Whether a new node could end it.</summary>
    public bool NeedsNode { get; init; }

    /// <summary>Whether it is a block that an operator can end.</summary>
    public bool WaitsForOperator { get; init; }

    /// <summary>Why it may be a failure of the copy, or null. The workload is not judged then.</summary>
    public string? Doubt { get; init; }

    public static Weakness OfControlPlane(string reason) => new("control plane", "The control plane fails, so no pod is replaced", reason,
        "Run the control plane and etcd on three nodes, each in a zone of its own.")
    {
        IsCertain = true,
    };

    public static Weakness OfBarePod() => new("no controller", "Pods without a controller",
        "The pod has no controller, so nothing replaces it. kubectl drain stops at such a pod, or deletes it with --force",
        "Run it in a Deployment or a Job.")
    {
        IsCertain = true,
    };

    public static string CauseOf(Webhook webhook) => $"The webhook at {webhook.Service.Namespace}/{webhook.Service.Name} refuses new pods";
}
