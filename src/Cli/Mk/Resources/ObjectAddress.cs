using System.Text.Json.Nodes;
using MiniKube.Machinery.Api;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>The resource, namespace and name of an object.</summary>
public sealed record ObjectAddress(ResourceType Type, string Namespace, string Name)
{
    /// <inheritdoc cref="PathOf"/>
    public string Path => PathOf(subresource: null);

    /// <summary><c>deployment.apps/web</c>.</summary>
    public string Display => Type.Named(Name);

    /// <summary><c>deployments/web</c>, as kubectl's errors and warnings name an object.</summary>
    public string InErrors => $"{Type.Plural}/{Name}";

    /// <exception cref="CommandException">No namespace can have that name.</exception>
    public static void RequireValidNamespace(string ns)
    {
        if (NameRules.PathSegment(ns) is { } problem) throw new CommandException($"invalid namespace {GoText.Quote(ns)}: [{problem}]");
    }

    /// <param name="subresource">Null or empty for the object itself.</param>
    /// <exception cref="CommandException">No object can have that name, or its namespace is missing.</exception>
    public string PathOf(string? subresource)
    {
        if (Name.Length == 0) throw new CommandException("resource name may not be empty");
        if (NameRules.PathSegment(Name) is { } problem)
            throw new CommandException($"invalid resource name {GoText.Quote(Name)}: [{problem}]");
        if (Type.Namespaced && Namespace.Length == 0)
            throw new CommandException("an empty namespace may not be set when a resource name is provided");
        if (Type.Namespaced) RequireValidNamespace(Namespace);
        return Type.Path(Namespace, Name, string.IsNullOrEmpty(subresource) ? null : Uri.EscapeDataString(subresource));
    }

    public CommandException TimedOut() => new($"timed out waiting for the condition on {InErrors}");

    /// <summary>The object, or null where it does not exist.</summary>
    public static async Task<JsonObject?> TryGetAsync(ApiSession session, ObjectAddress address, CancellationToken cancellationToken)
    {
        try
        {
            return await session.GetAsync(address.Path, cancellationToken);
        }
        catch (StatusException e) when (e.IsNotFound)
        {
            return null;
        }
    }
}
