using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.Addons.Gateway;

/// <summary>The flags of <c>mk-gateway</c>.</summary>
public sealed record GatewayOptions
{
    [FlagGroup]
    public LoggingFlags Logging { get; init; } = new();
}
