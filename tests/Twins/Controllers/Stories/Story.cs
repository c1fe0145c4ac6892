using System.Text.Json;
using System.Text.Json.Serialization;
using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Controllers.Stories;

/// <summary>What users and kubelets do to the objects of one namespace. It depends only on its seed.</summary>
internal sealed record Story(int Seed, string Family, IReadOnlyList<Step> Steps)
{
    /// <summary>Stands for the namespace in requests. The names of a story's cluster-scoped objects begin with it too.</summary>
    public const string Namespace = "$ns";

    /// <summary>Stands for a time three hours before the step.</summary>
    public const string LongAgo = "$longAgo";

    /// <summary>The node of the stories that have none of their own. It never fails.</summary>
    public const string SharedNode = "shared";

    /// <summary>
    /// The time between two steps. The timers of the controllers fire well within a tick, and so never race with a step: their back-offs
    /// are powers of two times 1 or 10 seconds, and the stories choose their other periods to match.
    /// </summary>
    public static readonly TimeSpan Tick = TimeSpan.FromSeconds(6);

    /// <summary>A story with CronJobs begins at this second of a minute, so that minutes begin in the middle of a tick.</summary>
    public const int FirstSecond = 45;

    public string Digest =>
        TwinFiles.Digest(string.Join('\n', Steps.Select(step => $"{step.Act} {step.Dice} {step.Ticks} {string.Join(' ', step.Requests)}")));
}

/// <param name="Dice">Chooses among the pods or nodes whose state suits the act.</param>
/// <param name="Ticks">How long to wait before the objects are compared.</param>
/// <param name="Requests">Sent before the act.</param>
internal sealed record Step(Act Act, int Dice, int Ticks, IReadOnlyList<Request> Requests);

/// <summary>What happens to a pod or a node. If none is in a state that suits the act, the kubelets <see cref="Progress"/>.</summary>
internal enum Act
{
    Nothing,

    /// <summary>One terminating pod is removed, or one pod becomes ready.</summary>
    Progress,

    /// <summary>All terminating pods are removed, and all others become ready.</summary>
    ProgressAll,
    Start,
    StartUnready,
    BecomeUnready,
    Restart,
    Succeed,
    Fail,

    /// <summary>A pod fails with the exit code that the failure policies of Jobs name.</summary>
    FailWith42,

    /// <summary>The kubelet evicts a pod, which stays as Failed.</summary>
    Reject,

    /// <summary>The containers of a terminating pod exit, but the pod is not removed yet.</summary>
    Stop,
    Delete,
    ForceDelete,
    Evict,
    Relabel,

    /// <summary>Annotates the owners of pods, so that they retry now, and not after a back-off whose length depends on races.</summary>
    Nudge,
    SilenceNode,
    ReportNotReady,
    RecoverNode,
    TaintNoSchedule,
    TaintNoExecute,
    Untaint,
    Cordon,
    RelabelNode,
    DeleteNode,
}

internal sealed record Request(string Method, string Path, string Body)
{
    private static readonly JsonSerializerOptions Json = new() { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull };

    public static Request Create(string plural, object body) => Of("POST", plural, body);

    /// <param name="what">The resource, the name and perhaps a subresource: <c>pods/a-0/status</c>.</param>
    public static Request Patch(string what, object body) => Of("PATCH", what, body);

    public static Request Delete(string what, string propagationPolicy = "Background") => Of("DELETE", what, new { propagationPolicy });

    public static Request ForceDelete(string what) => Of("DELETE", what, new { gracePeriodSeconds = 0 });

    public static string Root(string plural) => plural switch
    {
        "deployments" or "replicasets" or "statefulsets" or "daemonsets" or "controllerrevisions" => "/apis/apps/v1",
        "jobs" or "cronjobs" => "/apis/batch/v1",
        "poddisruptionbudgets" => "/apis/policy/v1",
        "horizontalpodautoscalers" => "/apis/autoscaling/v2",
        "endpointslices" => "/apis/discovery.k8s.io/v1",
        "storageclasses" => "/apis/storage.k8s.io/v1",
        "leases" => "/apis/coordination.k8s.io/v1",
        "apiservices" => "/apis/apiregistration.k8s.io/v1",
        _ => "/api/v1",
    };

    public override string ToString() => $"{Method} {Path} {Body}";

    private static Request Of(string method, string what, object body)
    {
        var plural = what.Split('/')[0];
        var scope = plural switch
        {
            "namespaces" or "nodes" or "persistentvolumes" or "storageclasses" or "apiservices" => "",
            "leases" => "/namespaces/kube-node-lease",
            _ => $"/namespaces/{Story.Namespace}",
        };
        return new Request(method, $"{Root(plural)}{scope}/{what}", JsonSerializer.Serialize(body, Json));
    }
}
