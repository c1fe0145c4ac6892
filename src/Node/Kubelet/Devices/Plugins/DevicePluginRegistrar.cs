using Grpc.Core;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Node.Kubelet.Model;
using PluginRegistration.V1;
using Wire = DevicePlugins.V1beta1;

namespace MiniKube.Node.Kubelet.Devices.Plugins;

/// <summary>Registers device plugins: those that call <c>kubelet.sock</c>, and those with a socket in <c>plugins_registry</c>.</summary>
/// <param name="stopping">Disconnects all plugins.</param>
internal sealed class DevicePluginRegistrar(DeviceInventory inventory, KubeletPaths paths, MetricRegistry metrics, TimeProvider time,
    ILogger log, CancellationToken stopping) : Wire.Registration.RegistrationBase, IPluginHandler
{
    private const string Version = "v1beta1";
    private static readonly TimeSpan ReconnectPause = TimeSpan.FromSeconds(5);

    private readonly Counter _registrations =
        metrics.Counter("kubelet_device_plugin_registration_total", "Registrations of device plugins.", "resource_name");

    public string Type => "DevicePlugin";

    /// <summary>Plugins notice that their sockets are gone, and register again.</summary>
    public void RemoveOldSockets()
    {
        foreach (var file in FolderListing.Files(paths.DevicePlugins))
        {
            try
            {
                using var inode = Inode.At(file);
                if (inode.Kind == InodeKind.Socket) File.Delete(file);
            }
            catch (IOException)
            {
                // Its plugin has just removed it.
            }
        }
    }

    public override async Task<Wire.Empty> Register(Wire.RegisterRequest request, ServerCallContext context)
    {
        try
        {
            if (WhyRefused(request.ResourceName, [request.Version]) is { } problem) throw new DeviceException(problem);
            _registrations.With(request.ResourceName).Increment();
            var socket = Path.Join(paths.DevicePlugins, request.Endpoint);
            _ = inventory.FollowAsync(await PluginConnection.OpenAsync(request.ResourceName, socket, time, stopping), stopping);
            return new Wire.Empty();
        }
        catch (DeviceException e)
        {
            log.DevicePluginFailed(request.ResourceName, e.Message);
            throw new RpcException(new(StatusCode.Unknown, e.Message));
        }
    }

    public IDisposable Register(PluginInfo info, string endpoint)
    {
        if (WhyRefused(info.Name, info.SupportedVersions) is { } problem) throw new PluginRefusedException(problem);
        _registrations.With(info.Name).Increment();
        var registration = new Lifetime(stopping);
        _ = StayConnectedAsync(info.Name, endpoint, registration.Token);
        return registration;
    }

    public void CompleteSearch() { }

    private static string? WhyRefused(string resource, IReadOnlyList<string> versions)
    {
        if (!versions.Contains(Version))
            return $"requested API version \"{string.Join(", ", versions)}\" is not supported by kubelet. "
                + $"Supported version is \"{Version}\"";
        var isValid = PodResources.IsExtended(resource) && !resource.StartsWith("requests.", StringComparison.Ordinal)
            && NameRules.QualifiedName("requests." + resource) is null;
        return isValid ? null : $"the ResourceName \"{resource}\" is invalid";
    }

    /// <summary>Such a plugin does not register again while its socket stays. It does not displace one that has registered later.</summary>
    private async Task StayConnectedAsync(string resource, string socket, CancellationToken cancellationToken)
    {
        for (var isFirst = true; !cancellationToken.IsCancellationRequested; isFirst = false)
        {
            try
            {
                if (!isFirst) await Task.Delay(ReconnectPause, time, cancellationToken);
                if (!isFirst && inventory.IsConnected(resource)) continue;
                await inventory.FollowAsync(await PluginConnection.OpenAsync(resource, socket, time, cancellationToken), cancellationToken);
            }
            catch (Exception e) when (e is DeviceException or OperationCanceledException)
            {
                if (isFirst) log.DevicePluginFailed(resource, e.Message);
            }
        }
    }

    private sealed class Lifetime(CancellationToken stopping) : IDisposable
    {
        private readonly CancellationTokenSource _source = CancellationTokenSource.CreateLinkedTokenSource(stopping);

        public CancellationToken Token => _source.Token;

        public void Dispose()
        {
            if (!_source.IsCancellationRequested) _source.Cancel();
            _source.Dispose();
        }
    }
}
