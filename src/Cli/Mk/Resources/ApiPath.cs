using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>The paths of built-in resources, for names that may come from the command line.</summary>
internal static class ApiPath
{
    /// <inheritdoc cref="ResourceType.Path"/>
    /// <exception cref="CommandException">The name is empty.</exception>
    public static string Of<T>(string? ns = null, string? name = null, string? subresource = null) => name is ""
        ? throw new CommandException("resource name may not be empty")
        : BuiltInResources.Of<T>().Path(ns, name, subresource);

    /// <summary>Adds parameters to the query of a path. Empty ones are left out.</summary>
    public static string With(string path, params string[] parameters) => parameters.Where(p => p.Length > 0)
        .Aggregate(path, (all, parameter) => $"{all}{(all.Contains('?', StringComparison.Ordinal) ? '&' : '?')}{parameter}");

    /// <summary>Empty if the value is.</summary>
    public static string Parameter(string name, string? value) =>
        string.IsNullOrEmpty(value) ? "" : $"{name}={Uri.EscapeDataString(value)}";

    /// <summary>The parameter that selects one object of a collection.</summary>
    public static string Named(string name) => Parameter("fieldSelector", FieldSelector.Equal("metadata.name", name).ToString());
}
