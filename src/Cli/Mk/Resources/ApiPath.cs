using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>The paths of built-in resources, for names that may come from the command line.</summary>
internal static class ApiPath
{
    /// <inheritdoc cref="ResourceType.Path"/>
    /// <exception cref="CommandException">The name is empty.</exception>
    public static string Of<T>(string? ns = null, string? name = null, string? subresource = null) => name is ""
        ? throw new CommandException("resource name may not be empty")
        : BuiltInResources.Of<T>().Path(ns, name, subresource);
}
