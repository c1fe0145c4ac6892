using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Admission;

/// <summary>Lets every pod stay for a while on a node that became not ready or unreachable, unless the pod says otherwise.</summary>
public sealed class DefaultTolerationSeconds(
    long notReady = DefaultTolerationSeconds.Seconds, long unreachable = DefaultTolerationSeconds.Seconds) : IMutatingAdmission
{
    public const string PluginName = "DefaultTolerationSeconds";
    internal const int Seconds = 300;
    private static readonly string[] Tolerated = [Taints.NotReady, Taints.Unreachable];

    public string Name => PluginName;

    public bool Handles(AdmissionOperation operation) => operation is AdmissionOperation.Create or AdmissionOperation.Update;

    public ValueTask AdmitAsync(AdmissionAttributes attributes, CancellationToken cancellationToken)
    {
        if (!attributes.Is("", "pods") || attributes.Object?.As<Pod>() is not { Spec: { } spec } pod) return ValueTask.CompletedTask;
        var given = spec.Tolerations ?? [];
        Toleration[] missing =
        [
            .. Tolerated.Where(taint => !given.Any(t => Tolerates(t, taint)))
                .Select(taint => new Toleration
                {
                    Key = taint,
                    Operator = "Exists",
                    Effect = Taints.NoExecute,
                    TolerationSeconds = taint == Taints.NotReady ? notReady : unreachable,
                }),
        ];
        if (missing.Length > 0) attributes.Object.Set(pod with { Spec = spec with { Tolerations = [.. given, .. missing] } });
        return ValueTask.CompletedTask;
    }

    private static bool Tolerates(Toleration toleration, string taint) =>
        (string.IsNullOrEmpty(toleration.Key) || toleration.Key == taint)
            && (string.IsNullOrEmpty(toleration.Effect) || toleration.Effect == Taints.NoExecute);
}
