using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.ApiExtensions;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.ApiExtensions;

namespace MiniKube.ControlPlane.ApiServer.CustomResources;

/// <summary>Accepts the names of definitions unless others in the group have them, and reports it in their status. Every server does this,
/// with the same result; only the first one writes.</summary>
internal sealed class DefinitionAcceptance(IObjectWriter writer, TimeProvider time)
{
    public async ValueTask<bool> RunAsync(ObjectSnapshot definitions, CancellationToken cancellationToken)
    {
        // Names belong to the older definition.
        IReadOnlyList<KnownDefinition> all = KnownDefinition.All(definitions);
        var used = new UsedNames();
        foreach (KnownDefinition definition in all.OrderBy(d => d.Object.Metadata!.CreationTimestamp))
            used.Add(definition.Object);
        bool isComplete = true;
        // In the order of the store, because another server may have seen only the earlier ones, and be accepting their names.
        foreach (CustomResourceDefinition definition in all.OrderBy(d => d.Stored.ResourceVersion).Select(d => d.Object))
        {
            CustomResourceDefinition decided = used.Decide(definition, time.GetUtcNow());
            if (ReferenceEquals(decided, definition))
                continue;
            used.Add(decided);
            isComplete &= await WriteAsync(definition.Metadata!.Name!, used, cancellationToken);
        }
        return isComplete;
    }

    private async ValueTask<bool> WriteAsync(string name, UsedNames used, CancellationToken cancellationToken)
    {
        try
        {
            await writer.UpdateAsync(null, CustomResourceDefinitionResource.Descriptor, "", name,
                obj => obj.Set(used.Decide(obj.As<CustomResourceDefinition>(), time.GetUtcNow())), cancellationToken, "status");
            return true;
        }
        catch (StatusException e)
        {
            return e.IsNotFound;
        }
    }
}
