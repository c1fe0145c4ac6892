using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Findings;

/// <summary>What has become of one fault.</summary>
/// <param name="Duration">That of its last run before the confirmation.</param>
/// <param name="Finding">Null unless it has failed, is suspect or is accepted.</param>
internal sealed record FaultResult(string Name, Verdict Verdict, TimeSpan Duration, Finding? Finding = null);
