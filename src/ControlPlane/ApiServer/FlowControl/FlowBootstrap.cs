using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.FlowControl;

/// <summary>Creates the default priority levels and flow schemas, and restores the spec of those that are annotated for updates.</summary>
public sealed class FlowBootstrap(IObjectReader objects, IObjectWriter writer) : IStartupTask
{
    public const string AutoUpdate = "apf.kubernetes.io/autoupdate-spec";

    // Validation protects the mandatory objects, except for the shares of the exempt level, which may be changed.
    private readonly StandardObjects _standard = new(objects, writer)
    {
        MayUpdate = obj => !DefaultLevels.IsMandatory(obj.Metadata.Name)
            && (string?)obj.Document["metadata"]?["annotations"]?[AutoUpdate] == "true",
    };

    public string Name => "priority-and-fairness-config-producer";

    public TimeSpan? Interval => TimeSpan.FromMinutes(1);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await EnsureAsync("prioritylevelconfigurations", DefaultLevels.All, cancellationToken);
        await EnsureAsync("flowschemas", DefaultSchemas.All, cancellationToken);
    }

    private async Task EnsureAsync<T>(string resource, IReadOnlyList<T> defaults, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        ResourceDescriptor descriptor = objects.Resource(FlowConfiguration.Group, resource);
        await Task.WhenAll(defaults.Select(item => _standard.KeepAsync(descriptor, ApiObject.Of(item), cancellationToken)));
    }
}
