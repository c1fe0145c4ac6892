using System.Collections.Concurrent;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ControlPlane.ApiServer.Http.Writing;

/// <summary>DELETE of a collection: lists the matching objects and deletes them, a few at a time. Responds with the list.</summary>
public sealed class DeleteCollectionVerb(ListVerb list, ObjectRegistry registry, IAdmissionGate admission)
{
    private const int Workers = 8;

    public async Task HandleAsync(ApiRequest request, ListQuery query, DeleteOptions options)
    {
        ResponseFormat format = request.Format(forms: true);
        ListPage page = await DeletePageAsync(request, query, options);
        // Conversion can end a page early. The response then lists only the last page.
        while (query.PageSize <= 0 && page.Continue is { } next)
        {
            ListQuery rest = query with { Continue = next, ResourceVersion = "", ResourceVersionMatch = "", Limit = 0 };
            page = await DeletePageAsync(request, rest, options);
        }
        await list.SendAsync(request, format, page);
    }

    private async Task<ListPage> DeletePageAsync(ApiRequest request, ListQuery query, DeleteOptions options)
    {
        ListPage page = await list.PageAsync(request, query with { Watch = false });
        var failures = new ConcurrentQueue<StatusException>();
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = request.Aborted };
        await Parallel.ForEachAsync(page.Items, parallel, (obj, stop) => DeleteAsync(request, obj, options, failures, stop));
        if (failures.TryPeek(out StatusException? first))
            throw first;
        return page;
    }

    private async ValueTask DeleteAsync(ApiRequest request, StoredObject obj, DeleteOptions options,
        ConcurrentQueue<StatusException> failures, CancellationToken stop)
    {
        if (!failures.IsEmpty)
            return;
        // As in Kubernetes, admission sees a request without a name. It finds the name in the old object.
        RequestContext one = request.Context.For("delete", obj.Namespace, name: "");
        try
        {
            await registry.DeleteAsync(one, obj.Namespace, obj.Name, options, admission, stop);
        }
        catch (StatusException e) when (!e.IsNotFound)
        {
            failures.Enqueue(e);
        }
        catch (StatusException)
        {
            // already deleted
        }
    }
}
