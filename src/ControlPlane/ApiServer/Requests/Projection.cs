using System.Runtime.CompilerServices;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>A part of the fields of a kind, for clients that must see all objects but not their whole content. A list or watch with
/// <c>?projection=NAME</c> returns only these fields, and is authorized like the subresource NAME. Kubernetes has no projections: its API
/// server ignores the parameter.</summary>
/// <param name="reduce">Creates an object with the fields of the projection.</param>
/// <param name="selectable">The fields of the projection that a field selector may name.</param>
public sealed class Projection(string name, Func<ApiObject, ApiObject> reduce, IReadOnlyList<string> selectable)
{
    private readonly ConditionalWeakTable<StoredObject, StoredObject> _reduced = new();

    public string Name => name;

    /// <exception cref="StatusException">400: the selector is invalid, or would reveal the values of other fields.</exception>
    public void CheckSelector(string fieldSelector)
    {
        try
        {
            if (FieldSelector.Parse(fieldSelector).Requirements.Any(r => !selectable.Contains(r.Field)))
                throw ApiErrors.BadRequest($"with projection {name}, fieldSelector supports only {string.Join(", ", selectable)}");
        }
        catch (FormatException e)
        {
            throw ApiErrors.BadRequest(e.Message);
        }
    }

    /// <summary>The result is kept for as long as the cache has the object, so all watches share it.</summary>
    public StoredObject Of(StoredObject obj) => _reduced.GetOrAdd(obj, static (whole, reduce) => new StoredObject
    {
        Key = whole.Key,
        Namespace = whole.Namespace,
        Name = whole.Name,
        ResourceVersion = whole.ResourceVersion,
        Labels = whole.Labels,
        Fields = whole.Fields,
        Json = reduce(whole.ToObject()).Json,
    }, reduce);
}
