using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Rules;

namespace MiniKube.ControlPlane.ApiServer.Resources.Validation;

/// <summary>Validation of IP addresses.</summary>
internal static class AddressRules
{
    /// <summary>An address that traffic can be sent to from another machine.</summary>
    public static void Endpoint(string text, FieldPath path, FieldErrors errors) => errors.Rule(path, text, EndpointRules.Address(text));

    /// <summary>Whether two of the addresses or ranges are both IPv4, or both IPv6.</summary>
    public static bool RepeatFamily(IEnumerable<string> texts) =>
        texts.CountBy(text => text.Contains(':', StringComparison.Ordinal)).Any(family => family.Value > 1);
}
