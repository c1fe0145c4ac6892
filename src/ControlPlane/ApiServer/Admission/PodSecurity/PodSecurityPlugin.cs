using Microsoft.Extensions.Logging;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission.PodSecurity;

/// <summary>
/// Enforces the Pod Security Standard that the labels of a namespace name. Workloads only cause warnings: it is their pods that are
/// refused.
/// </summary>
public sealed class PodSecurityPlugin(PodSecurityConfiguration configuration, TimeProvider time, ILogger log) : IValidatingAdmission
{
    public const string PluginName = "PodSecurity";

    private const string Annotations = "pod-security.kubernetes.io/";

    // Names and values in a violation come from the client.
    private const int MaxLogged = 2000;

    // Writes to these do not change the privileges of a pod.
    private static readonly string[] OtherSubresources = ["binding", "eviction", "status"];

    private readonly NamespaceReview _namespaces = new(configuration, time);

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask ValidateAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (a.Resource is { Group: "", Resource: "namespaces" }) await _namespaces.CheckAsync(a, cancellationToken);
        else if (a.Resource is { Group: "", Resource: "pods" }) await PodAsync(a, cancellationToken);
        else if (a.Subresource.Length == 0 && Template(a) is { } template)
            await CheckAsync(a, template.Metadata, template.Spec, isPod: false, cancellationToken);
    }

    private static PodTemplateSpec? Template(AdmissionAttributes a) => (a.Resource.Group, a.Resource.Resource) switch
    {
        ("", "podtemplates") => Read<PodTemplate>(a).Template,
        ("", "replicationcontrollers") => Read<ReplicationController>(a).Spec?.Template,
        ("apps", "replicasets") => Read<ReplicaSet>(a).Spec?.Template,
        ("apps", "deployments") => Read<Deployment>(a).Spec?.Template,
        ("apps", "statefulsets") => Read<StatefulSet>(a).Spec?.Template,
        ("apps", "daemonsets") => Read<DaemonSet>(a).Spec?.Template,
        ("batch", "jobs") => Read<Job>(a).Spec?.Template,
        ("batch", "cronjobs") => Read<CronJob>(a).Spec?.JobTemplate?.Spec?.Template,
        _ => null,
    };

    private static T Read<T>(AdmissionAttributes a)
        where T : class => a.Object!.As<T>();

    private async ValueTask PodAsync(AdmissionAttributes a, CancellationToken cancellationToken)
    {
        if (OtherSubresources.Contains(a.Subresource)) return;
        var pod = Read<Pod>(a);

        // Of the checked fields, an update can change only images, and add debug containers.
        if (a.OldObject is { } old && Images(pod).SequenceEqual(Images(old.As<Pod>()))) return;
        await CheckAsync(a, pod.Metadata, pod.Spec, isPod: true, cancellationToken);
    }

    private static IEnumerable<(string, string?)> Images(Pod pod) =>
        (pod.Spec?.InitContainers ?? []).Concat(pod.Spec?.Containers ?? []).Select(c => (c.Name, c.Image))
            .Concat((pod.Spec?.EphemeralContainers ?? []).Select(c => (c.Name, c.Image)));

    private async ValueTask CheckAsync(AdmissionAttributes a, ObjectMeta? metadata, PodSpec? spec, bool isPod,
        CancellationToken cancellationToken)
    {
        if (configuration.Exemption(a.Namespace, a.User.Name, spec?.RuntimeClassName) is { } exemption)
        {
            a.Context.Audit?.Annotate(Annotations + "exempt", exemption);
            return;
        }

        var policy = SecurityPolicy.Of(await LabelsAsync(a, cancellationToken), configuration.Policy, new List<FieldError>());
        if (isPod) a.Context.Audit?.Annotate(Annotations + "enforce-policy", policy.Enforce.ToString());
        if (policy.IsPrivileged) return;
        var pod = SecuredPod.Of(metadata, spec);
        var noted = Describe(policy.Audit, pod);
        if (noted is not null) a.Context.Audit?.Annotate(Annotations + "audit-violations", "would violate PodSecurity " + noted);
        if (isPod && Describe(policy.Enforce, pod) is { } refusal) throw a.Forbidden("violates PodSecurity " + refusal);
        if (noted is not null && a.Context.Audit is null)
            AdmissionLog.PodSecurityViolated(log, a.Resource.QualifiedResource, a.Namespace, a.ObjectName, a.User.Name,
                noted[..Math.Min(noted.Length, MaxLogged)]);
        if (Describe(policy.Warn, pod) is { } warning) a.Context.AddWarning("would violate PodSecurity " + warning);
    }

    private static string? Describe(LevelVersion level, SecuredPod pod) =>
        SecurityChecks.Evaluate(level, pod) is { Count: > 0 } violations ? $"\"{level}\": {string.Join(", ", violations)}" : null;

    private static async ValueTask<IReadOnlyDictionary<string, string>> LabelsAsync(AdmissionAttributes a,
        CancellationToken cancellationToken)
    {
        var namespaces = a.Context.Objects.Resource("", "namespaces");
        if (await a.Context.Objects.FindAsync(namespaces, "", a.Namespace, cancellationToken) is { } cached) return cached.Labels;
        var fresh = await a.Context.Objects.GetFreshAsync(namespaces, "", a.Namespace, cancellationToken)
            ?? throw ApiErrors.InternalError($"failed to lookup namespace \"{a.Namespace}\"");
        return fresh.As<Namespace>().Labels;
    }
}
