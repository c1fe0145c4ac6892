using System.Security.Cryptography;
using MiniKube.ControlPlane.ApiServer.Authorization.Nodes;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Gives each new pod its service account (<c>default</c> if it names none), the account's pull secrets, and in each container the
/// token, the cluster's root certificate and the namespace under the path where clients look for them.</summary>
public sealed class ServiceAccountPlugin(TimeProvider time) : IMutatingAdmission, IValidatingAdmission
{
    public const string PluginName = "ServiceAccount";
    private const string DefaultAccount = "default";
    private const string MountPath = "/var/run/secrets/kubernetes.io/serviceaccount";
    private const string VolumePrefix = "kube-api-access-";
    private const string NameAlphabet = "bcdfghjklmnpqrstvwxz2456789";

    // An hour, and seven seconds that distinguish such tokens from others with a lifetime of an hour.
    private const int TokenSeconds = 3607;
    private const int DefaultMode = 420;

    private static readonly ProjectedVolumeSource Token = new()
    {
        Sources =
        [
            new VolumeProjection { ServiceAccountToken = new ServiceAccountTokenProjection
            {
                ExpirationSeconds = TokenSeconds,
                Path = "token",
            } },
            new VolumeProjection { ConfigMap = new ConfigMapProjection
            {
                Name = "kube-root-ca.crt",
                Items = [new KeyToPath { Key = "ca.crt", Path = "ca.crt" }],
            } },
            new VolumeProjection
            {
                DownwardAPI = new DownwardAPIProjection
                {
                    Items = [new DownwardAPIVolumeFile
                    {
                        Path = "namespace",
                        FieldRef = new ObjectFieldSelector { ApiVersion = "v1", FieldPath = "metadata.namespace" },
                    }],
                },
            },
        ],
        DefaultMode = DefaultMode,
    };

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public async ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!IsNewPod(attributes) || attributes.Object?.As<Pod>() is not { Spec: { } spec } pod) return;
        if (MirrorPod.Is(pod))
        {
            RefuseReferences(attributes, pod);
            return;
        }

        attributes.Object.Set(pod with { Spec = WithAccount(spec, await GetAsync(attributes, AccountOf(spec), cancellationToken)) });
    }

    internal static string AccountOf(PodSpec spec) =>
        new[] { spec.ServiceAccountName, spec.ServiceAccount }.FirstOrDefault(n => !string.IsNullOrEmpty(n)) ?? DefaultAccount;

    /// <summary>Adds the name of the account, its pull secrets and its token.</summary>
    internal static PodSpec WithAccount(PodSpec spec, ServiceAccount account)
    {
        var name = AccountOf(spec);
        spec = spec with
        {
            ServiceAccountName = name,
            ServiceAccount = name,
            ImagePullSecrets = spec.ImagePullSecrets is null or { Count: 0 } && account.ImagePullSecrets is { Count: > 0 } secrets
                ? secrets
                : spec.ImagePullSecrets,
        };
        var mounts = spec.AutomountServiceAccountToken ?? account.AutomountServiceAccountToken ?? true;
        return mounts ? WithToken(spec) : spec;
    }

    /// <summary>Checks the account again if a webhook or a policy has changed the pod.</summary>
    public async ValueTask ValidateAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!(IsNewPod(attributes) || attributes.Is("", "pods", "ephemeralcontainers"))
            || attributes.Object?.As<Pod>() is not { Spec: { } spec } pod)
            return;
        var isMutated = IsNewPod(attributes) && attributes.Context.IsMutated;
        if (isMutated && MirrorPod.Is(pod)) RefuseReferences(attributes, pod);
        else if (isMutated && string.IsNullOrEmpty(spec.ServiceAccountName))
            throw attributes.Forbidden($"no service account specified for pod {attributes.Namespace}/{attributes.ObjectName}");
        if (spec.ServiceAccountName is not { Length: > 0 } name || !(isMutated || PodReferences.Of(pod).Any(r => r.Resource == "secrets")))
            return;
        if (MountableSecrets.Problem(spec, await GetAsync(attributes, name, cancellationToken)) is { } problem)
            throw attributes.Forbidden(problem);
    }

    private static bool IsNewPod(AdmissionAttributes attributes) =>
        attributes.Operation == AdmissionOperation.Create && attributes.Is("", "pods");

    // A mirror pod represents a pod that a node runs by itself; the kubelet would delete it if it were changed here.
    private static void RefuseReferences(AdmissionAttributes attributes, Pod pod)
    {
        foreach (var reference in PodReferences.Of(pod))
        {
            if (reference.Resource is "serviceaccounts" or "secrets")
                throw attributes.Forbidden(
                    $"a mirror pod may not reference {(reference.Resource == "secrets" ? "secrets" : "service accounts")}");
        }
    }

    private static PodSpec WithToken(PodSpec spec)
    {
        // The name has not been validated yet, and is copied into every container.
        var known = spec.Volumes?.Select(v => v.Name)
            .FirstOrDefault(n => n.Length <= NameRules.LabelMax && n.StartsWith(VolumePrefix, StringComparison.Ordinal));
        var mount = new VolumeMount
        {
            Name = known ?? VolumePrefix + RandomNumberGenerator.GetString(NameAlphabet, 5),
            ReadOnly = true,
            MountPath = MountPath,
        };
        var containers = spec.Containers.Map(c => WithMount(c, mount));
        var inits = spec.InitContainers.Map(c => WithMount(c, mount));
        if (ReferenceEquals(containers, spec.Containers) && ReferenceEquals(inits, spec.InitContainers)) return spec;
        return spec with
        {
            Containers = containers ?? [],
            InitContainers = inits,
            Volumes = known is null ? [.. spec.Volumes ?? [], new Volume { Name = mount.Name, Projected = Token }] : spec.Volumes,
        };
    }

    private static Container WithMount(Container container, VolumeMount mount) =>
        container.VolumeMounts?.Any(m => m.MountPath == MountPath) == true
            ? container
            : container with { VolumeMounts = [.. container.VolumeMounts ?? [], mount] };

    // A controller creates the default account shortly after its namespace: wait for it a little instead of refusing the first pods.
    private async ValueTask<ServiceAccount> GetAsync(AdmissionAttributes attributes, string name, CancellationToken cancellationToken)
    {
        var objects = attributes.Context.Objects;
        var descriptor = objects.Resource("", "serviceaccounts");
        for (var attempt = name == DefaultAccount ? 10 : 1; attempt > 0; attempt--)
        {
            if (await objects.FindAsync(descriptor, attributes.Namespace, name, cancellationToken) is { } cached)
                return cached.As<ServiceAccount>();
            if (await objects.GetFreshAsync(descriptor, attributes.Namespace, name, cancellationToken) is { } fresh)
                return fresh.As<ServiceAccount>();
            if (attempt > 1) await Task.Delay(Pause, time, cancellationToken);
        }

        throw attributes.Forbidden($"error looking up service account {attributes.Namespace}/{name}: serviceaccount \"{name}\" not found");
    }
}
