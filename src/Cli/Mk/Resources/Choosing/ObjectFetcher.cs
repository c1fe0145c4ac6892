using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources.History;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Resources.Choosing;

/// <summary>Reads the targets of a query from the server.</summary>
internal sealed class ObjectFetcher(ApiSession session, ObjectQuery query)
{
    /// <summary>The path that lists or watches a target: its collection, with the selectors or the name.</summary>
    /// <param name="parameters">More of the query, such as <c>includeObject=Object</c>, or nothing.</param>
    public string CollectionPath(ResourceTarget target, string parameters = "") => ApiPath.With(target.Type.Path(target.Namespace),
        target.Name is { } name ? ApiPath.Named(name) : ApiPath.Parameter("fieldSelector", query.Fields),
        parameters, target.Name is null ? ApiPath.Parameter("labelSelector", query.Labels) : "");

    /// <exception cref="StatusException">The server has refused; with kubectl's explanations.</exception>
    /// <exception cref="CommandException">No object can have that name.</exception>
    public async Task<JsonObject> FetchAsync(ResourceTarget target, string accept, string parameters, CancellationToken cancellationToken)
    {
        ObjectAddress.RequireValidNamespace(target.Namespace);
        if (query.Moment is { } moment)
        {
            _ = Moment.PathOf(target, target.Namespace); // refuses a kind that has no history
            return await (target.Name is null
                ? moment.ListAsync(session, CollectionPath(target, parameters), cancellationToken, accept)
                : moment.GetAsync(session, target, CollectionPath(target, parameters), accept, cancellationToken));
        }

        return await (target.Name is { } name
            ? GetAsync(new ObjectAddress(target.Type, target.Namespace, name), accept, parameters, cancellationToken)
            : ListAsync(target, accept, parameters, cancellationToken));
    }

    private async Task<JsonObject> GetAsync(ObjectAddress address, string accept, string parameters, CancellationToken cancellationToken)
    {
        try
        {
            return await session.GetAsync(ApiPath.With(address.PathOf(query.Subresource), parameters), cancellationToken, accept);
        }
        catch (StatusException e) when (e.IsNotFound && address.Namespace is not ("" or "default"))
        {
            await RequireNamespaceAsync(address.Namespace, cancellationToken);
            throw;
        }
    }

    /// <summary>A missing namespace explains more than a missing object. Many users may not read namespaces.</summary>
    private async Task RequireNamespaceAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            await session.GetAsync("/api/v1/namespaces/" + Uri.EscapeDataString(name), cancellationToken);
        }
        catch (StatusException e) when (!e.IsNotFound)
        {
            // The error about the object stands.
        }
    }

    private async Task<JsonObject> ListAsync(ResourceTarget target, string accept, string parameters, CancellationToken cancellationToken)
    {
        try
        {
            return await session.ListAsync(CollectionPath(target, parameters), cancellationToken, accept);
        }
        catch (StatusException e) when (e.IsBadRequest || e.IsNotFound)
        {
            var type = $"\"{target.Type.Group}/{target.Type.Version}, Resource={target.Type.Plural}\"";
            var doing = query.HasSelector
                ? $"find {type} that match label selector \"{query.Labels}\", field selector \"{query.Fields}\""
                : $"list {type}";
            throw new StatusException(e.Status with { Message = $"Unable to {doing}: {e.Status.Message}" }, e);
        }
    }
}
