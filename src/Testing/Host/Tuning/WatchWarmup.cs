using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Testing.Host.Tuning;

/// <summary>Sends one event through a watch in protobuf, so that the code for it is compiled. Many Go suites create an object and expect
/// it in a cache at once. That works because an event usually arrives before the response to its write, but the first event of a new
/// process would be several milliseconds late.</summary>
internal static class WatchWarmup
{
    private const string Namespace = "kube-system", Name = "mk-testing-host";

    public static async Task RunAsync(KubeClient admin, CancellationToken cancellationToken)
    {
        if (!RuntimeFeature.IsDynamicCodeCompiled) return; // the native form
        var maps = admin.Resource<ConfigMap>();
        try
        {
            using var watch = await admin.Raw.StreamAsync(HttpMethod.Get,
                $"{maps.Type.Path(Namespace)}?watch=true&fieldSelector=metadata.name={Name}", "application/vnd.kubernetes.protobuf",
                cancellationToken);
            await maps.CreateAsync(new ConfigMap { Metadata = new ObjectMeta { Namespace = Namespace, Name = Name } }, cancellationToken);
            await watch.Body.ReadExactlyAsync(new byte[1], cancellationToken);
            await maps.DeleteAsync(Namespace, Name, null, cancellationToken);
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException)
        {
            // The suite's flags do not allow it. The server works without this.
        }
    }
}
