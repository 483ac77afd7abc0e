// Kotlin's timeouts leave no lock behind. client/bin/other-versions compiles and runs this.
import dev.balsa.client.BalsaClient
import dev.balsa.client.Get
import dev.balsa.embedded.EmbeddedBalsa
import java.time.Duration
import java.util.concurrent.CompletableFuture
import kotlinx.coroutines.delay
import kotlinx.coroutines.future.await
import kotlinx.coroutines.future.future
import kotlinx.coroutines.launch
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeoutOrNull
import kotlinx.coroutines.yield

private val TTL: Duration = Duration.ofMinutes(10)

private fun BalsaClient.keysBelow(prefix: String): Long = kv().get(Get.prefix(prefix).countOnly()).await().count()

private suspend fun BalsaClient.awaitNoKeysBelow(prefix: String) {
    withTimeoutOrNull(30_000) { while (keysBelow(prefix) > 0) delay(10) } ?: error("${keysBelow(prefix)} locks are left")
}

/** Shows why the manual warns of `stage().await()`: the coroutine is cancelled after the grant, but before it resumes. */
private fun aCancellationAtTheGrantDropsAHandle(client: BalsaClient): Unit = runBlocking {
    val first = client.locks().acquire("handle", TTL).await()
    val second = client.locks().acquire("handle", TTL)
    val waiter = launch { second.stage().await().use {} }
    yield()
    first.close()
    val dropped = second.await()
    waiter.cancel()
    waiter.join()
    check(dropped.isHeld)
}

private fun aCancellationAtTheGrantReleasesAScopedLock(client: BalsaClient): Unit = runBlocking {
    val first = client.locks().acquire("scope", TTL).await()
    val granted = CompletableFuture<Unit>()
    val waiter = launch { client.locks().withLockAsync("scope", TTL) { future {}.also { granted.complete(Unit) } }.stage().await() }
    yield()
    first.close()
    granted.join() // blocks the only thread of these coroutines
    waiter.cancel()
    client.awaitNoKeysBelow("scope/")
}

private fun timeoutsAroundTheGrantLeaveNoLock(client: BalsaClient): Unit = runBlocking {
    val timedOut = (1..2_000).count { n ->
        withTimeoutOrNull(1L + n % 3) {
            client.locks().withLockAsync("timed/$n", TTL) { future { delay(n % 2L) } }.stage().await()
        } == null
    }
    check(timedOut > 0)
    client.awaitNoKeysBelow("timed/")
    println("$timedOut of 2000 timed out")
}

fun main() {
    EmbeddedBalsa.start().use { balsa ->
        aCancellationAtTheGrantDropsAHandle(balsa.client())
        aCancellationAtTheGrantReleasesAScopedLock(balsa.client())
        timeoutsAroundTheGrantLeaveNoLock(balsa.client())
    }
    println("all of it works")
}
