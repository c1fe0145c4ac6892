using System.Net;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.Addons.Gateway.Serving;

/// <summary>What the administrator has set in the ConfigMap <c>kube-system/mk-gateway</c>.</summary>
internal sealed record GatewaySettings
{
    public IReadOnlyList<IPNetwork> TrustedProxies { get; init; } = [];

    public bool HasAccessLog { get; init; }

    public bool Trusts(IPAddress address) => TrustedProxies.Any(range => range.Contains(address));

    /// <summary>A setting that is absent gets its default, and an invalid one keeps its present value.</summary>
    public (GatewaySettings Settings, List<string> Errors) Update(IReadOnlyDictionary<string, string> data)
    {
        List<string> errors = [.. data.Keys.Except(["trusted-proxies", "access-log"])
            .Select(key => $"unknown setting {key}: the settings are trusted-proxies and access-log")];
        return (new()
        {
            TrustedProxies = Read("trusted-proxies", NginxAccess.ParseRanges, TrustedProxies),
            HasAccessLog = Read("access-log", ParseSwitch, HasAccessLog),
        }, errors);

        T Read<T>(string key, Func<string, T> parse, T present)
        {
            try
            {
                return parse(data.GetValueOrDefault(key) ?? "");
            }
            catch (FormatException e)
            {
                errors.Add($"{key}: {e.Message}");
                return present;
            }
        }
    }

    private static bool ParseSwitch(string text) =>
        bool.TryParse(text, out var isOn) || text.Length == 0 ? isOn : throw new FormatException($"\"{text}\" is neither true nor false");
}
