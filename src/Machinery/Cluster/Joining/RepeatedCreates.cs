using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>Creates objects with a client that repeats requests whose outcome is unknown.</summary>
internal static class RepeatedCreates
{
    /// <summary>Returns the new object, or the one that already has its name.</summary>
    public static async Task<T> CreateOrGetAsync<T>(this KubeClient client, T wanted, CancellationToken cancellationToken)
        where T : class, IKubeObject
    {
        var objects = client.Resource<T>();
        try
        {
            return await objects.CreateAsync(wanted, cancellationToken).ConfigureAwait(false);
        }
        catch (StatusException e) when (e.IsAlreadyExists)
        {
            return await objects.GetAsync(wanted.Namespace, wanted.Name, cancellationToken).ConfigureAwait(false);
        }
    }
}
