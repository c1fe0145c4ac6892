using MiniKube.Machinery.Api.Catalogue;

namespace MiniKube.Cli.Mk.Resources;

/// <summary>How users and output name resources.</summary>
public static class ResourceNames
{
    extension(ResourceType type)
    {
        /// <summary><c>pod/web</c>, <c>deployment.apps/web</c>: how output names an object.</summary>
        public string Named(string name) => $"{type.Kind.ToLowerInvariant()}{(type.Group.Length == 0 ? "" : ".")}{type.Group}/{name}";
    }
}
