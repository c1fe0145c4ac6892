using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.Cli.Mk.Describing;

/// <summary>CertificateSigningRequests, with the names that they ask for.</summary>
internal static class SigningRequestDescription
{
    private const string SerialNumberId = "2.5.4.5";

    private static readonly (string Title, string Id)[] SubjectParts =
    [
        ("Organization", "2.5.4.10"), ("Organizational Unit", "2.5.4.11"), ("Country", "2.5.4.6"), ("Locality", "2.5.4.7"),
        ("Province", "2.5.4.8"), ("StreetAddress", "2.5.4.9"), ("PostalCode", "2.5.4.17"),
    ];

    /// <exception cref="CommandException">The request cannot be parsed.</exception>
    public static TabbedText Of(CertificateSigningRequest item)
    {
        var request = Parse(item);
        var subject = request.Subject.EnumerateRelativeDistinguishedNames(reversed: false)
            .ToLookup(part => part.GetSingleElementType().Value, part => part.GetSingleElementValue() ?? "");
        var text = Pieces.Head(item).Fields(0, ("Labels", Pieces.Pairs(item.Labels)), ("Annotations", Pieces.Pairs(item.Annotations)))
            .Created(item)
            .Fields(0, ("Requesting User", item.Spec?.Username ?? ""), ("Signer", Pieces.IfAny(item.Spec?.SignerName)),
                ("Requested Duration", item.Spec?.ExpirationSeconds is { } seconds ? Age.Short(TimeSpan.FromSeconds(seconds)) : null),
                ("Status", State(item)))
            .Add(0, "Subject:")
            .Fields(0, ("\tCommon Name", request.CommonName), ("\tSerial Number", subject[SerialNumberId].LastOrDefault("")));
        foreach (var (title, id) in SubjectParts) text.Names(title, subject[id]);
        if (request is { DnsNames: [], EmailAddresses: [], Uris: [], IpAddresses: [] }) return text;
        return text.Add(0, "Subject Alternative Names:")
            .Names("DNS Names", request.DnsNames).Names("Email Addresses", request.EmailAddresses)
            .Names("URIs", request.Uris).Names("IP Addresses", request.IpAddresses.Select(address => address.ToString()));
    }

    private static string State(CertificateSigningRequest item) => (item.IsDenied ? "Denied" : item.IsApproved ? "Approved" : "Pending")
        + (item.HasFailed ? ",Failed" : "") + (item.IsIssued ? ",Issued" : "");

    private static TabbedText Names(this TabbedText text, string title, IEnumerable<string> names) =>
        text.Fields(0, ("\t" + title, Pieces.IfAny(string.Join("\n\t\t", names))));

    private static SigningRequest Parse(CertificateSigningRequest item)
    {
        try
        {
            return SigningRequest.Parse(item.Spec?.Request);
        }
        catch (FormatException e)
        {
            throw new CommandException($"Error parsing CSR: {e.Message}");
        }
    }
}
