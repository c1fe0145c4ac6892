using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Api.Types.Scheduling;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>Deletes what mysteries have created. It is found by a label, so an object of the user with the same name stays.</summary>
internal sealed class OwnedObjects(KubeClient client, CancellationToken cancellationToken)
{
    public const string Label = "mk.dev/mystery";

    /// <summary>The only finalizer that a mystery sets.</summary>
    public const string Finalizer = "example.com/archive";

    /// <returns>What has yet to disappear; null if nothing.</returns>
    public async Task<string?> DeleteAsync()
    {
        await DeleteAsync<ValidatingWebhookConfiguration>();
        var namespaces = await DeleteAsync<Namespace>();
        foreach (var ns in namespaces) await RemoveFinalizersAsync(ns);
        if (namespaces.Count > 0) return $"the namespace {namespaces[0]} is still being deleted; run `mk mystery end` again";
        await DeleteAsync<ClusterRoleBinding>();
        await DeleteAsync<ClusterRole>();
        await DeleteAsync<PriorityClass>();
        return null;
    }

    private async Task<List<string>> DeleteAsync<T>()
        where T : class, IKubeObject
    {
        var owned = (await client.Resource<T>().ListAsync(null, new ListOptions { LabelSelector = Label }, cancellationToken)).Items;
        foreach (var found in owned.Where(o => !o.IsBeingDeleted))
            await client.Resource<T>().DeleteAsync(null, found.Name, null, cancellationToken);
        return [.. owned.Select(o => o.Name)];
    }

    private async Task RemoveFinalizersAsync(string ns)
    {
        var maps = client.Resource<ConfigMap>();
        foreach (var map in (await maps.ListAsync(ns, null, cancellationToken)).Items)
        {
            if (map.Metadata!.Finalizers?.Contains(Finalizer) == true)
                await maps.UpdateAsync(map with { Metadata = map.Metadata with { Finalizers = null } }, cancellationToken);
        }
    }
}
