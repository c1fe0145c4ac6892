using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Responses;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>GET and LIST of kinds that are not stored.</summary>
internal static class VirtualReads
{
    private static readonly IReadOnlyDictionary<string, string> NoLabels = new Dictionary<string, string>(StringComparer.Ordinal);

    public static async Task GetAsync(ApiRequest request)
    {
        ApiObject obj = await request.Resource.Virtual!.GetAsync(request.Context, request.Context.Name, request.Aborted)
            ?? throw ApiErrors.NotFound(request.ResourceName, request.Context.Name);
        await ObjectResponse.WriteAsync(request, StatusCodes.Status200OK, obj);
    }

    public static async Task ListAsync(ApiRequest request)
    {
        ResponseFormat format = request.Format(forms: true);
        IReadOnlyList<ApiObject> items = await request.Resource.Virtual!.ListAsync(request.Context, request.Aborted);
        await ListResponse.WriteAsync(request, format, new ListPage([.. items.Select(Stored)], 0, null, null));
    }

    private static StoredObject Stored(ApiObject obj) => new()
    {
        Namespace = "",
        Name = obj.Metadata.Name,
        Key = obj.Metadata.Name,
        ResourceVersion = 0,
        Labels = NoLabels,
        Fields = [],
        Json = obj.Json,
    };
}
