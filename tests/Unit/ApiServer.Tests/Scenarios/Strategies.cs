using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Scenarios;

/// <summary>Runs documents through the steps of a create or update, without storage.</summary>
internal static class Strategies
{
    public const string Uid = "11111111-2222-3333-4444-555555555555";

    /// <summary>Names a resource for a theory. With the version, because xUnit runs only one of two cases that have the same name.</summary>
    public static string NameOf(ResourceDescriptor resource) => $"{resource.GroupVersion}/{resource.Resource}";

    public static ResourceDescriptor Named(string name) => ResourceTable.All.Single(r => NameOf(r) == name);

    public static RequestContext Context(ResourceDescriptor resource, string subresource = "", InMemoryObjects? objects = null) =>
        Requests.Context(objects ?? new InMemoryObjects(), resource.Group, resource.Resource, ns: resource.Namespaced ? "default" : "",
            subresource: subresource);

    /// <summary>The document as it would be stored, before it is validated.</summary>
    public static async Task<JsonObject> CreateAsync(RequestContext c, JsonObject document)
    {
        var obj = new ApiObject(document);
        if (c.Resource.Namespaced)
            obj.Metadata.Namespace = "default";
        obj.Metadata.Uid = Uid;
        c.Name = obj.Metadata.Name;
        DocumentRules.Initialize(c, obj);
        DocumentRules.Default(c.Resource, obj);
        await c.Resource.Strategy.BeginCreateAsync(c, obj, CancellationToken.None);
        c.Resource.Strategy.DropDisabledFields(c, obj, null);
        c.Resource.Strategy.PrepareForCreate(c, obj);
        return obj.Document;
    }

    /// <summary>What a client is told, one line per field; empty if nothing is wrong.</summary>
    public static async Task<string> CreateErrorsAsync(RequestContext c, JsonObject document)
    {
        try
        {
            DocumentRules.ValidateCreate(c, new ApiObject(await CreateAsync(c, document)));
            return "";
        }
        catch (StatusException e)
        {
            return Lines(e);
        }
    }

    public static async Task<string> UpdateErrorsAsync(RequestContext c, ApiObject obj, ApiObject old)
    {
        try
        {
            DocumentRules.Default(c.Resource, obj);
            c.Resource.Strategy.DropDisabledFields(c, obj, old);
            if (c.Subresource.Length == 0)
            {
                await c.Resource.Strategy.BeginUpdateAsync(c, obj, old, CancellationToken.None);
                c.Resource.Strategy.PrepareForUpdate(c, obj, old);
            }
            else
            {
                await c.Resource.Strategy.BeginSubresourceUpdateAsync(c, obj, old, CancellationToken.None);
                c.Resource.Strategy.PrepareForSubresourceUpdate(c, c.Subresource, obj, old);
            }
            DocumentRules.ValidateUpdate(c, obj, old);
            return "";
        }
        catch (StatusException e)
        {
            return Lines(e);
        }
    }

    private static string Lines(StatusException e) =>
        string.Join('\n', (e.Status.Details?.Causes ?? []).Select(cause => $"{cause.Field}: {cause.Message}"));
}
