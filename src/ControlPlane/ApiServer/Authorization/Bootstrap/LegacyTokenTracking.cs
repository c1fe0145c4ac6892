using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;

/// <summary>Publishes the day since which <see cref="SecretTokenUse"/> has been recorded. Kubernetes' legacy token cleaner disables no
/// token until a year after that day.</summary>
internal sealed class LegacyTokenTracking(IObjectReader objects, IObjectWriter writer, TimeProvider time) : IStartupTask
{
    private const string Namespace = "kube-system";
    private const string ConfigMapName = "kube-apiserver-legacy-service-account-token-tracking";
    private const string Since = "since";

    public string Name => "start-legacy-token-tracking-controller";

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var configMaps = objects.Resource("", "configmaps");
        var found = await objects.FindAsync(configMaps, Namespace, ConfigMapName, cancellationToken);
        if (found is null)
        {
            var empty = new ConfigMap
            {
                ApiVersion = "v1",
                Kind = "ConfigMap",
                Metadata = new ObjectMeta { Name = ConfigMapName, Namespace = Namespace },
            };
            await StartupWrites.CreateOnceAsync(writer, configMaps, ApiObject.Of(WithDate(empty)), cancellationToken);
        }
        else if (!HasDate(found.As<ConfigMap>()))
        {
            await writer.UpdateAsync(null, configMaps, Namespace, ConfigMapName, obj => obj.Set(WithDate(obj.As<ConfigMap>())),
                cancellationToken);
        }
    }

    private static bool HasDate(ConfigMap tracking) => DateOnly.TryParseExact(tracking.Data?.GetValueOrDefault(Since),
        SecretTokenUse.DateFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out _);

    private ConfigMap WithDate(ConfigMap tracking)
    {
        var data = tracking.Data?.ToDictionary(StringComparer.Ordinal) ?? [];
        data[Since] = SecretTokenUse.DayOf(time.GetUtcNow());
        return tracking with { Data = data };
    }
}
