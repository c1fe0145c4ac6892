using System.CommandLine;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Certificates;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk certificate approve</c> and <c>deny</c>: decides on certificate signing requests.</summary>
/// <param name="decision">The type of the condition.</param>
internal sealed class CertificateCommand(string verb, string decision, TimeProvider time)
{
    private const int MaxConflicts = 10;

    private readonly ObjectChoice _choice = new("names of the certificate signing requests", ChosenBy.Files, "NAME");
    private readonly WriteFlags _write = new(defaultManager: null) { HasDryRun = false };
    private readonly Option<bool> _force = new("--force") { Description = "update the request even if it has this decision already" };

    public static Command Build(TimeProvider time) => new("certificate", "Approve or deny certificate signing requests")
    {
        new CertificateCommand("Approve", "Approved", time).Subcommand(), new CertificateCommand("Deny", "Denied", time).Subcommand(),
    };

    private Command Subcommand() =>
        _write.Verb(_choice.AddTo(new Command(verb.ToLowerInvariant(), $"{verb} a certificate signing request") { _force }), RunAsync);

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var query = _choice.Query(arguments).OfType("certificatesigningrequests");
        if (query is { Words.Count: 0, Files.Count: 0 })
            throw new CommandException("one or more CSRs must be specified as <name> or -f <filename>");
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        return await objects.ForEachAsync(ObjectReading.Live, chosen => DecideAsync(session, arguments, chosen, cancellationToken),
            ifNone: null, cancellationToken);
    }

    private async Task DecideAsync(ApiSession session, ParseResult arguments, ChosenObject chosen, CancellationToken cancellationToken)
    {
        var (address, item, _) = chosen;
        if (address.Type is not { Group: "certificates.k8s.io", Kind: "CertificateSigningRequest" })
        {
            throw new CommandException(
                $"can only handle CertificateSigningRequest.certificates.k8s.io objects, got {address.Type.Kind}.{address.Type.Group}".TrimEnd('.'));
        }

        for (var conflicts = 0; Decided(ApiJson.FromDocument<CertificateSigningRequest>(item), arguments) is { } request; conflicts++)
        {
            try
            {
                await session.SendAsync(HttpMethod.Put, $"{address.PathOf("approval")}?{_write.Query(arguments)}",
                    ApiJson.ToDocument(request), null, cancellationToken);
                break;
            }
            catch (StatusException e) when (e.IsConflict && conflicts < MaxConflicts)
            {
                item = await session.GetAsync(address.Path, cancellationToken);
            }
        }

        await _write.PrintAsync(arguments, address.Type, item, decision.ToLowerInvariant());
    }

    /// <summary>Programs that watch the requests look for kubectl's reason.</summary>
    /// <returns>Null if there is nothing to send.</returns>
    private CertificateSigningRequest? Decided(CertificateSigningRequest request, ParseResult arguments)
    {
        var conditions = request.Status?.Conditions ?? [];
        if (conditions.FirstOrDefault(c => c.Type is "Approved" or "Denied" && c.Type != decision) is { } opposite)
            throw new CommandException($"certificate signing request \"{request.Metadata?.Name}\" is already {opposite.Type}");
        if (conditions.Any(c => c.Type == decision)) return arguments.GetValue(_force) ? request : null;
        var condition = new CertificateSigningRequestCondition
        {
            Type = decision,
            Status = "True",
            Reason = "Kubectl" + verb,
            Message = $"This CSR was {decision.ToLowerInvariant()} by kubectl certificate {verb.ToLowerInvariant()}.",
            LastUpdateTime = time.GetUtcNow(),
        };
        return request with { Status = (request.Status ?? new()) with { Conditions = [.. conditions, condition] } };
    }
}
